package org.skep.rules;

/**
 * Whether a slot of a service is available, as a drain sees it. {@link SlotHealthRules} determines the state.
 *
 * @param reason names the task and its problem; empty for a healthy slot
 */
public record SlotHealth(State state, String reason) {

    public enum State {
        /** A task runs, or no task is meant to run. */
        HEALTHY,
        STARTING,
        /** No node can take the task. */
        UNSCHEDULABLE,
        FAILED
    }
}
