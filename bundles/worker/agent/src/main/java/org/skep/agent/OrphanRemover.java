package org.skep.agent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.skep.agent.support.DriverRegistry;
import org.skep.api.runtime.NodeRuntime;
import org.skep.store.loop.Loop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the containers or processes of tasks that are not assigned to this node. Runs once for each COMPLETE
 * assignment message and runtime driver. All methods run on the agent's event loop.
 */
final class OrphanRemover {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanRemover.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Loop loop;
    private final ExecutorService blockingExecutor;
    private final DriverRegistry drivers;
    private final Supplier<Set<String>> assignedTaskIds;

    private final Deque<Runnable> deferred = new ArrayDeque<>();

    /** Whether the current session has sent all assignments. */
    private boolean assignmentsComplete;

    private boolean removing;

    /** The runtime whose orphaned tasks were removed since the last COMPLETE assignment message. */
    private Optional<NodeRuntime> orphanFreeRuntime = Optional.empty();

    /** Stored so that each failure is logged only once. */
    private String lastFailure = "";

    OrphanRemover(
            Loop loop,
            ExecutorService blockingExecutor,
            DriverRegistry drivers,
            Supplier<Set<String>> assignedTaskIds) {
        this.loop = loop;
        this.blockingExecutor = blockingExecutor;
        this.drivers = drivers;
        this.assignedTaskIds = assignedTaskIds;
    }

    /** Applies assignments after a removal that is in progress, because the driver would treat a new task as an orphan. */
    void whenIdle(Runnable applyAssignments) {
        if (removing) {
            deferred.add(applyAssignments);
        } else {
            applyAssignments.run();
        }
    }

    void onCompleteAssignments() {
        assignmentsComplete = true;
        orphanFreeRuntime = Optional.empty();
        run();
    }

    /** Drops the session's deferred assignments, and removes nothing until the next COMPLETE message. */
    void onSessionEnded() {
        assignmentsComplete = false;
        deferred.clear();
    }

    void run() {
        Optional<NodeRuntime> runtime = drivers.runtime();
        if (!assignmentsComplete || removing || runtime.isEmpty() || runtime.equals(orphanFreeRuntime)) {
            return;
        }
        removing = true;
        Set<String> retained = assignedTaskIds.get();
        blockingExecutor.execute(() -> {
            String failure = tryRemoveOrphans(runtime.get(), retained);
            loop.execute(() -> onRemoved(runtime, failure));
        });
    }

    /** @return the error message, or empty on success */
    private static String tryRemoveOrphans(NodeRuntime runtime, Set<String> assignedTaskIds) {
        try {
            runtime.driver().retain(assignedTaskIds);
            return "";
        } catch (RuntimeException | LinkageError e) {
            return e.toString();
        }
    }

    private void onRemoved(Optional<NodeRuntime> runtime, String failure) {
        removing = false;
        if (failure.isEmpty()) {
            orphanFreeRuntime = runtime;
        } else if (assignmentsComplete) {
            if (!failure.equals(lastFailure)) {
                LOG.warn("cannot remove the leftovers of old tasks yet: {}", failure);
            }
            loop.after(RETRY_DELAY, this::run);
        }
        lastFailure = failure;
        while (!removing && !deferred.isEmpty()) {
            deferred.remove().run();
        }
    }
}
