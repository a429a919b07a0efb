package org.skep.control.support;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.skep.store.Consensus;
import org.skep.store.Consensus.Status;

/**
 * Tracks the {@link Consensus} service and subscribes to status changes while the service is available. Thread-safe.
 */
public final class ConsensusTracker {

    private final DynamicReference<Consensus> consensus;
    private final Map<Consensus, Consensus.Follower> subscriptions = new ConcurrentHashMap<>();

    /** @param onChange called when the service is bound or unbound */
    public ConsensusTracker(Runnable onChange) {
        consensus = new DynamicReference<>(onChange);
    }

    /** @param listener called with each new status of this service */
    public void bind(Consensus service, Consumer<Status> listener) {
        subscriptions.put(service, service.follow(listener));
        consensus.bind(service);
    }

    public void unbind(Consensus service) {
        consensus.unbind(service);
        Consensus.Follower follower = subscriptions.remove(service);
        if (follower != null) {
            follower.close();
        }
    }

    public Optional<Consensus> get() {
        return consensus.get();
    }

    public Optional<Status> status() {
        return get().map(Consensus::status);
    }
}
