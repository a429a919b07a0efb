package org.skep.backups.state;

import java.util.Optional;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SwarmView;

/**
 * The restore that created this swarm.
 *
 * @param minNodes the volumes wait until this many nodes are ready
 */
public record Restore(String repository, String backup, int minNodes, boolean complete) {

    public static final ResourceType<Restore> TYPE = ResourceType.of("restore", Restore.class);
    public static final String NAME = "swarm";

    public static Optional<Restore> of(SwarmView view) {
        return view.get(TYPE, NAME);
    }

    public static boolean allowsSchedules(SwarmView view) {
        return view.restoreMode() == RestoreMode.NONE
                && of(view).map(Restore::complete).orElse(true);
    }
}
