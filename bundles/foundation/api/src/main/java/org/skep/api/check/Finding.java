package org.skep.api.check;

import java.util.Optional;

/**
 * A problem that a check has found. Each text is one line without secrets, because viewers can run {@code doctor}.
 *
 * @param error whether something is broken; otherwise the finding is a warning
 * @param node the host name of the affected node; empty for the whole swarm, and for the node of a {@link HostCheck}
 * @param effect what does not work because of the problem
 * @param fix the command or the action that removes the problem
 */
public record Finding(boolean error, Optional<String> node, String problem, String effect, String fix) {

    public static Finding error(String problem, String effect, String fix) {
        return new Finding(true, Optional.empty(), problem, effect, fix);
    }

    public static Finding warning(String problem, String effect, String fix) {
        return new Finding(false, Optional.empty(), problem, effect, fix);
    }

    public Finding on(String hostname) {
        return new Finding(error, Optional.of(hostname), problem, effect, fix);
    }

    /** Returns this finding, as a warning if the swarm does not use what is broken. */
    public Finding errorOnlyIf(boolean used) {
        return new Finding(error && used, node, problem, effect, fix);
    }
}
