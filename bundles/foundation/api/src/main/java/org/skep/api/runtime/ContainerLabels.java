package org.skep.api.runtime;

import java.util.Map;

/** The container labels that Skep sets or interprets. */
public final class ContainerLabels {

    /** The ID of the task. */
    public static final String TASK = "org.skep.task";

    /**
     * Marks a container that starts only after a client attaches. The container's standard input is closed when the
     * client closes its input.
     */
    public static final String ATTENDED = "org.skep.attended";

    /** The name of the Compose project. As in Docker Compose, such a container keeps running when it is unhealthy. */
    public static final String PROJECT = "com.docker.compose.project";

    /** A number. A task with a higher number than the task that it replaces gets new anonymous volumes. */
    public static final String VOLUME_GENERATION = "org.skep.volume-generation";

    /** The ports that the routing mesh and HTTP routes use, separated by commas, for a task with further networks. */
    public static final String INGRESS_PORTS = "org.skep.ingress-ports";

    /** The initial umask of the container's process, as an octal number. */
    public static final String UMASK = "org.skep.umask";

    /** Marks a task that is not replaced when it ends. */
    public static final String ONCE = "org.skep.once";

    /**
     * The prefix of one task label for each environment variable that holds a secret. The variable's name follows the
     * prefix, and the label's value is the path of a file on this host's tmpfs with the variable's value. A runtime
     * must not show such a variable, and can store the path instead of the value.
     */
    public static final String SECRET_VARIABLE = "org.skep.secret-variable.";

    private ContainerLabels() {}

    /** Returns the value of {@link #VOLUME_GENERATION}, or 0 if the label is missing or not a number. */
    public static long volumeGeneration(Map<String, String> labels) {
        String value = labels.getOrDefault(VOLUME_GENERATION, "");
        return value.matches("[0-9]{1,18}") ? Long.parseLong(value) : 0;
    }
}
