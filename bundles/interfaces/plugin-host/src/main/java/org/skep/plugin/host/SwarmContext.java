package org.skep.plugin.host;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.skep.api.runtime.TaskUsage;
import org.skep.api.swarm.Swarm;
import org.skep.control.server.ManagerStore;
import org.skep.store.Quorum;

/** The parts of this node that all plug-ins share. */
public record SwarmContext(ManagerStore store, PluginWatches watches, UsageSource usage, InstantSource clock) {

    /** Implements {@link Swarm#usage}. */
    @FunctionalInterface
    public interface UsageSource {
        Map<String, TaskUsage> measure(List<String> taskIds) throws InterruptedException;
    }

    Quorum quorum() {
        return store.consensus().map(consensus -> Quorum.of(consensus.status())).orElse(new Quorum(0, 0));
    }
}
