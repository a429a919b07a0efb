package org.skep.backups.coverage;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.state.SavedState;
import org.skep.backups.state.SavedVolume;

/**
 * How the repositories differ from the swarm's records.
 *
 * @param problems by the ID of a snapshot, or by the {@link #key} of a state
 * @param fallback the newest backup that the target has, if the recorded backup is missing
 * @param heldBackups the short IDs of the backups that no retention deletes
 */
public record Findings(Map<String, Problem> problems, Optional<Contents> fallback, List<String> heldBackups) {

    static final ResourceType<Findings> TYPE = ResourceType.of("findings", Findings.class);
    static final String NAME = "swarm";

    /** @param missing false if the repository could not be read */
    public record Problem(boolean missing, String message) {}

    public record Contents(SavedState state, List<SavedVolume> volumes) {}

    static Findings stored(SwarmView view) {
        return view.get(TYPE, NAME).orElse(new Findings(Map.of(), Optional.empty(), List.of()));
    }

    static String key(SavedState state) {
        return state.target() + "/" + state.time();
    }

    Optional<Problem> problem(String key) {
        return Optional.ofNullable(problems.get(key));
    }
}
