package org.skep.agent.task;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.skep.protocol.Task;

/** Tracks the call of a volume or network driver that each task waits for. Thread-safe. */
final class DriverCallTracker {

    private final Map<String, Call> callsByTask = new ConcurrentHashMap<>();

    private record Call(String description, Optional<?> driver, Supplier<Optional<?>> lookup) {}

    /** Ends a call when it is closed. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Begin the call before taking a lock, because the holder of the lock may be blocked in the same driver.
     *
     * @param description such as {@code volume driver nfs to mount volume data}
     * @param lookup returns the driver that is currently registered
     */
    Scope begin(Task task, String description, Supplier<Optional<?>> lookup) {
        callsByTask.put(task.getId(), new Call(description, lookup.get(), lookup));
        return () -> callsByTask.remove(task.getId());
    }

    Optional<String> describe(Task task) {
        return find(task).map(call -> "waiting for " + call.description());
    }

    /** Whether the driver of the task's call has been removed or replaced. */
    boolean isObsolete(Task task) {
        return find(task)
                .filter(call -> !call.driver().equals(call.lookup().get()))
                .isPresent();
    }

    private Optional<Call> find(Task task) {
        return Optional.ofNullable(callsByTask.get(task.getId()));
    }
}
