package org.skep.reboot;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/**
 * The stored progress of the last {@code node reboot}, from which any leader can continue.
 *
 * @param finished the number of steps that have succeeded
 * @param since when the phase began
 * @param before the node of the current step as it was before the step; empty until the step changes the node
 * @param message what the phase waits for, or the cause of the failure
 * @param aborted whether an admin has run {@code node reboot --abort}
 */
public record Reboot(
        Plan plan, int finished, Phase phase, Instant since, Optional<Before> before, String message, boolean aborted) {

    static final ResourceType<Reboot> TYPE = ResourceType.of("reboot", Reboot.class);
    static final String NAME = "current";

    /** @param timeout the limit of each phase */
    public record Plan(String id, List<Step> steps, boolean moveVolumes, Duration timeout) {}

    /** @param losesQuorum whether the admin has accepted that the swarm has no quorum while the node is down */
    public record Step(String nodeId, String hostname, boolean losesQuorum) {}

    /**
     * @param workingSlots the number of working slots of each service that had a task on the node, by its ID
     * @param errors the keys of the errors that {@code doctor} reported
     */
    public record Before(
            String bootId,
            String availability,
            boolean forceDrain,
            Map<String, Integer> workingSlots,
            boolean servedClients,
            List<String> errors) {}

    /** The phases up to {@link #RECOVERING} are those of one step, in their order. */
    public enum Phase {
        WAITING,
        PREPARING,
        DRAINING,
        STOPPING,
        REBOOTING,
        ACTIVATING,
        RECOVERING,
        /** The reboot has failed or was aborted, and the node gets its availability back. */
        CANCELLING,
        STOPPED,
        DONE
    }

    static Reboot of(Plan plan, Instant now) {
        return new Reboot(plan, 0, Phase.WAITING, now, Optional.empty(), "", false);
    }

    static Optional<Reboot> stored(SwarmView view) {
        return view.get(TYPE, NAME);
    }

    boolean hasEnded() {
        return phase == Phase.STOPPED || phase == Phase.DONE;
    }

    Step step() {
        return plan.steps().get(finished);
    }

    Reboot in(Phase next, Instant now) {
        return new Reboot(plan, finished, next, now, before, phase == Phase.CANCELLING ? message : "", aborted);
    }

    Reboot with(Before node) {
        return new Reboot(plan, finished, phase, since, Optional.of(node), message, aborted);
    }

    Reboot with(String text) {
        return new Reboot(plan, finished, phase, since, before, text, aborted);
    }

    Reboot abort() {
        return new Reboot(plan, finished, phase, since, before, message, true);
    }

    /** An earlier abort must not dismiss the alert of this failure. */
    Reboot fail(String cause, Instant now) {
        return new Reboot(plan, finished, Phase.CANCELLING, now, before, cause, false);
    }

    Reboot nextStep(Instant now) {
        Phase next = finished + 1 == plan.steps().size() ? Phase.DONE : Phase.WAITING;
        return new Reboot(plan, finished + 1, next, now, Optional.empty(), "", aborted);
    }

    /** Returns one line for users. */
    String describe() {
        int total = plan.steps().size();
        if (phase == Phase.DONE) {
            return "rebooted " + total + (total == 1 ? " node" : " nodes");
        }
        String node = step().hostname() + " (" + (finished + 1) + " of " + total + ")";
        return phase == Phase.STOPPED
                ? "the reboot stopped at node " + node + ": " + message
                : node + ": " + phase.name().toLowerCase(Locale.ROOT) + (message.isEmpty() ? "" : "; " + message)
                        + (aborted ? "; no further node is rebooted" : "");
    }
}
