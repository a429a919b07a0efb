package org.skep.api.runtime;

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

    /** Marks a task that is not replaced when it ends. */
    public static final String ONCE = "org.skep.once";

    private ContainerLabels() {}
}
