package org.skep.protocol;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the task ports from a route label that has no {@link LabelPorts}. Such a label was set while the ingress plug-in
 * was stopped, was merged by a rollback, or was stored by Skep 0.2.0. Workers also apply this rule to their tasks, so the
 * rule must not follow changes to the syntax of routes.
 */
public final class RoutePorts {

    public static final String LABEL = "skep.route";

    private static final int MAX_PORT = 65_535;

    /** Matches the port in {@code HOST[/PATH]:PORT} and in {@code target=PORT}. */
    private static final Pattern TARGET_PORT = Pattern.compile("(?:^[^=,]*:|(?:^|,)target=)([0-9]{1,5})(?:,|$)");

    private RoutePorts() {}

    public static List<Integer> of(Annotations service) {
        String routes = service.getLabelsOrDefault(LABEL, "");
        return routes.isEmpty()
                ? List.of()
                : Arrays.stream(routes.split("\\s+"))
                        .map(TARGET_PORT::matcher)
                        .filter(Matcher::find)
                        .map(matcher -> Integer.parseInt(matcher.group(1)))
                        .filter(port -> port >= 1 && port <= MAX_PORT)
                        .toList();
    }
}
