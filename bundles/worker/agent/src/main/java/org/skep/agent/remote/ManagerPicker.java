package org.skep.agent.remote;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;

/** Picks a manager at random to spread the load, and skips managers that failed recently. Thread-safe. */
final class ManagerPicker {

    private static final long COOLDOWN_NANOS = Duration.ofSeconds(10).toNanos();

    private final LongSupplier nanoClock;
    private final IntUnaryOperator random;
    private final Map<Endpoint, Long> lastFailureNanos = new HashMap<>();

    /**
     * @param nanoClock a monotonic clock
     * @param random returns a number from 0 (inclusive) to its argument (exclusive)
     */
    ManagerPicker(LongSupplier nanoClock, IntUnaryOperator random) {
        this.nanoClock = nanoClock;
        this.random = random;
    }

    /**
     * @param ownNodeId the ID of this node. This node is picked only if there is no other manager, because the other
     *     managers are at least as up to date.
     * @return empty if no manager is known
     */
    synchronized Optional<Manager> pick(List<Manager> known, String ownNodeId) {
        List<Manager> others = known.stream()
                .filter(manager -> !manager.nodeId().equals(ownNodeId))
                .toList();
        List<Manager> eligible = others.isEmpty() ? known : others;
        long now = nanoClock.getAsLong();
        lastFailureNanos
                .keySet()
                .retainAll(eligible.stream().map(Manager::address).toList());
        List<Manager> healthy = eligible.stream()
                .filter(manager -> !failedRecently(manager.address(), now))
                .toList();
        if (!healthy.isEmpty()) {
            return Optional.of(healthy.get(random.applyAsInt(healthy.size())));
        }
        // All managers failed recently. Pick the manager whose failure is the oldest.
        return eligible.stream()
                .min((one, other) -> Long.compare(nanosSinceFailure(other, now), nanosSinceFailure(one, now)));
    }

    private boolean failedRecently(Endpoint address, long now) {
        Long failureNanos = lastFailureNanos.get(address);
        return failureNanos != null && now - failureNanos < COOLDOWN_NANOS;
    }

    private long nanosSinceFailure(Manager manager, long now) {
        return now - lastFailureNanos.getOrDefault(manager.address(), now - COOLDOWN_NANOS);
    }

    synchronized void recordFailure(Endpoint address) {
        lastFailureNanos.put(address, nanoClock.getAsLong());
    }

    synchronized void recordSuccess(Endpoint address) {
        lastFailureNanos.remove(address);
    }
}
