package org.skep.backups.state;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The newest backup in a target. The resource has the name of the target.
 *
 * @param fileBytes the size of the images and the plug-ins
 */
public record SavedState(String target, String repository, Instant time, long fileBytes) {

    public static final ResourceType<SavedState> TYPE = ResourceType.of("saved-state", SavedState.class);

    public static Optional<SavedState> newest(SwarmView view) {
        return view.resources(TYPE).stream().map(Resource::value).max(Comparator.comparing(SavedState::time));
    }
}
