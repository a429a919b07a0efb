package org.skep.migration;

import static org.skep.migration.EngineJson.number;
import static org.skep.migration.EngineJson.text;

import java.util.Map;
import java.util.Set;
import org.skep.docker.json.JsonValue;

/** A task of swarm mode. States have Docker's spelling. */
record SwarmModeTask(long slot, String nodeId, String desiredState, String state, String error) {
    private static final Set<String> ENDED = Set.of("complete", "shutdown", "failed", "rejected", "remove", "orphaned");
    private static final Set<String> STARTING = Set.of("assigned", "accepted", "preparing", "ready", "starting");
    private static final Set<String> STARTED = Set.of("starting", "running", "complete", "shutdown", "failed");

    static SwarmModeTask of(JsonValue json) {
        return new SwarmModeTask(
                number(json, "Slot"),
                text(json, "NodeID"),
                text(json, "DesiredState"),
                text(json, "Status.State"),
                text(json, "Status.Err"));
    }

    Map<String, Object> toJson() {
        return Map.of(
                "Slot",
                slot,
                "NodeID",
                nodeId,
                "DesiredState",
                desiredState,
                "Status",
                Map.of("State", state, "Err", error));
    }

    /** Whether swarm mode runs the task or intends to run it. */
    boolean isActive() {
        return !ENDED.contains(state) && (desiredState.equals("complete") || !ENDED.contains(desiredState));
    }

    boolean isRunning() {
        return isActive() && state.equals("running");
    }

    /** Whether the task has no container and never gets one. */
    boolean hasStopped() {
        return ENDED.contains(state) || (nodeId.isEmpty() && !isActive());
    }

    /** Whether the task's node may be about to start a container. */
    boolean isStarting() {
        return STARTING.contains(state);
    }

    /** Whether the task may have written to the volumes of its node. */
    boolean hasStarted() {
        return !nodeId.isEmpty() && STARTED.contains(state);
    }
}
