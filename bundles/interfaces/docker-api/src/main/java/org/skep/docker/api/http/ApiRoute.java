package org.skep.docker.api.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.control.access.Permission;

/**
 * An API endpoint and the permission that it requires.
 *
 * @param pattern the path segments; {@code {}} matches one segment, and {@code {*}} matches one or more
 * @param since the minor number of the first API version that has the endpoint
 */
record ApiRoute(String method, List<String> pattern, int since, Permission permission, RouteHandler handler) {

    private static final String ONE_SEGMENT = "{}";
    private static final String MANY_SEGMENTS = "{*}";

    /** Returns the method and the pattern, such as {@code GET /services/{}}. */
    String name() {
        return method + " /" + String.join("/", pattern);
    }

    /** Returns the values of the placeholders, or empty if the path does not match. */
    Optional<List<String>> match(List<String> segments) {
        List<String> parameters = new ArrayList<>();
        int position = 0;
        for (int i = 0; i < pattern.size(); i++) {
            String expected = pattern.get(i);
            // {*} leaves one segment for each remaining element of the pattern.
            int count = expected.equals(MANY_SEGMENTS) ? segments.size() - position - (pattern.size() - i - 1) : 1;
            if (count < 1 || position + count > segments.size()) {
                return Optional.empty();
            }
            String segment = count == 1
                    ? segments.get(position)
                    : String.join("/", segments.subList(position, position + count));
            if (expected.equals(ONE_SEGMENT) || expected.equals(MANY_SEGMENTS)) {
                parameters.add(segment);
            } else if (!expected.equals(segment)) {
                return Optional.empty();
            }
            position += count;
        }
        return position == segments.size() ? Optional.of(parameters) : Optional.empty();
    }
}
