package org.skep.protocol;

import java.util.Optional;

/** Returns the names by which users know the swarm's objects. For tasks, see {@link TaskNames}. */
public final class Names {

    /** The label whose value is the name of an object's stack. */
    public static final String STACK_LABEL = "com.docker.stack.namespace";

    /** Marks the service of {@code compose run}. */
    public static final String ONE_OFF_LABEL = "com.docker.compose.oneoff";

    private Names() {}

    /** Returns the name of the object's stack, if the object belongs to a stack. */
    public static Optional<String> stackOf(Annotations annotations) {
        return Optional.ofNullable(annotations.getLabelsMap().get(STACK_LABEL));
    }

    /** Returns the host name, or the ID of a node that has not described itself yet. */
    public static String of(Node node) {
        String hostname = node.getDescription().getHostname();
        return hostname.isEmpty() ? node.getId() : hostname;
    }

    public static String of(Service service) {
        return service.getSpec().getAnnotations().getName();
    }

    public static String of(Network network) {
        return network.getSpec().getAnnotations().getName();
    }

    /** Returns the path for the record of a host path. */
    public static String of(Volume volume) {
        return volume.hasHostPath()
                ? volume.getHostPath().getPath()
                : volume.getSpec().getAnnotations().getName();
    }

    public static String of(Secret secret) {
        return secret.getSpec().getAnnotations().getName();
    }

    public static String of(Config config) {
        return config.getSpec().getAnnotations().getName();
    }
}
