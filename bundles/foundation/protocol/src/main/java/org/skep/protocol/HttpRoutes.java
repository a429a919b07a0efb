package org.skep.protocol;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the task ports that a service's HTTP routes require. Tasks with such ports join the ingress network. The rule
 * depends only on a label, so that new tasks are reachable while the ingress plug-in is stopped.
 */
public final class HttpRoutes {

    private static final String LABEL = "skep.route";
    private static final int MAX_PORT = 65_535;

    /** Matches the port in {@code HOST[/PATH]:PORT} and in {@code target=PORT}. */
    private static final Pattern TARGET_PORT = Pattern.compile("(?:^[^=,]*:|(?:^|,)target=)([0-9]{1,5})(?:,|$)");

    private HttpRoutes() {}

    /** Returns the ports in ascending order. */
    public static Set<Integer> targetPorts(Annotations service) {
        String routes = service.getLabelsOrDefault(LABEL, "");
        if (routes.isEmpty()) {
            return Set.of();
        }
        Set<Integer> ports = new TreeSet<>();
        for (String route : routes.split("\\s+")) {
            Matcher matcher = TARGET_PORT.matcher(route);
            int port = matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
            if (port >= 1 && port <= MAX_PORT) {
                ports.add(port);
            }
        }
        return Collections.unmodifiableSet(ports);
    }

    /** Returns the ports of a task. The task of a pre-start step has the service's labels, but serves no route. */
    public static Set<Integer> targetPorts(Task task) {
        return PreStartSteps.isStep(task) ? Set.of() : targetPorts(task.getServiceAnnotations());
    }

    public static boolean hasTargetPort(Annotations service) {
        return !targetPorts(service).isEmpty();
    }

    /** Whether the new routes require a port that tasks with the old routes do not provide. */
    public static boolean addsTargetPort(Annotations before, Annotations after) {
        String routes = after.getLabelsOrDefault(LABEL, "");
        return !routes.isEmpty()
                && !routes.equals(before.getLabelsOrDefault(LABEL, ""))
                && !targetPorts(before).containsAll(targetPorts(after));
    }
}
