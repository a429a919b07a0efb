package org.skep.rules.placement;

import java.util.List;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Task;

/**
 * The result of a {@link ReplacementCheck}.
 *
 * @param service the name of the service that the reason is about
 * @param tasks the tasks that may stop now
 * @param nodeIds the nodes that the replacements must prefer; empty for all
 */
public record Verdict(State state, Cause cause, String service, String reason, List<Task> tasks, List<String> nodeIds) {

    public enum State {
        READY,
        /** The obstacle is temporary. */
        WAITING,
        BLOCKED
    }

    public enum Cause {
        NONE,
        MOUNT,
        IMAGE,
        DEPENDENCY,
        NODE
    }

    static Verdict ready(List<Task> tasks) {
        return new Verdict(State.READY, Cause.NONE, "", "", tasks, List.of());
    }

    static Verdict waiting(Cause cause, String reason) {
        return new Verdict(State.WAITING, cause, "", reason, List.of(), List.of());
    }

    static Verdict blocked(Cause cause, String reason) {
        return new Verdict(State.BLOCKED, cause, "", reason, List.of(), List.of());
    }

    Verdict of(Service subject) {
        return new Verdict(state, cause, Names.of(subject), reason, tasks, nodeIds);
    }

    Verdict preferring(List<String> ids) {
        return new Verdict(state, cause, service, reason, tasks, ids);
    }

    public boolean isReady() {
        return state == State.READY;
    }

    public boolean isBlocked() {
        return state == State.BLOCKED;
    }

    /** Returns whether the verdict is about the requests to the nodes. */
    public boolean isAboutPreparation() {
        return cause == Cause.MOUNT || cause == Cause.IMAGE;
    }

    /** Returns a clause for users about a verdict that is not ready. */
    public String describe() {
        return "service " + service + " could not start again, because " + reason;
    }
}
