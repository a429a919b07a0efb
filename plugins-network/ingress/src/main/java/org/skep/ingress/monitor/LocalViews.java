package org.skep.ingress.monitor;

import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reads the local state for components that also run on workers. */
public final class LocalViews {

    private LocalViews() {}

    /** Returns this manager's copy of the state; empty if this node has no copy. */
    public static Optional<SwarmView> of(Swarm swarm) {
        try {
            return Optional.of(swarm.localView());
        } catch (SkepException e) {
            return Optional.empty();
        }
    }
}
