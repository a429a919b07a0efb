package org.skep.protocol;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The task ports that plug-ins require to be reachable from all nodes. Tasks with such ports join the ingress network.
 * The ports are stored with the service, so that new tasks are reachable while a plug-in is stopped.
 */
public final class TaskPorts {

    private TaskPorts() {}

    /** Returns the ports in ascending order. */
    public static Set<Integer> of(Annotations service) {
        Set<Integer> ports = new TreeSet<>();
        for (LabelPorts entry : service.getTaskPortsList()) {
            if (applies(entry, service)) {
                ports.addAll(entry.getPortsList());
            }
        }
        if (find(service, RoutePorts.LABEL).isEmpty()) {
            ports.addAll(RoutePorts.of(service));
        }
        return Collections.unmodifiableSet(ports);
    }

    /** The task of a pre-start step has the service's labels, but receives no requests. */
    public static Set<Integer> of(Task task) {
        return PreStartSteps.isStep(task) ? Set.of() : of(task.getServiceAnnotations());
    }

    public static boolean any(Annotations service) {
        return !of(service).isEmpty();
    }

    /** Whether the new labels require a port that tasks with the old labels do not provide. */
    public static boolean added(Annotations before, Annotations after) {
        return !after.equals(before) && !of(before).containsAll(of(after));
    }

    /** Whether the service still has the label for which the entry was made. */
    public static boolean applies(LabelPorts entry, Annotations service) {
        return entry.getValue().equals(service.getLabelsOrDefault(entry.getLabel(), null));
    }

    private static Optional<LabelPorts> find(Annotations service, String label) {
        return service.getTaskPortsList().stream()
                .filter(entry -> entry.getLabel().equals(label) && applies(entry, service))
                .findFirst();
    }
}
