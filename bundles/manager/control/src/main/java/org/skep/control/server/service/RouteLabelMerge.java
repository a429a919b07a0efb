package org.skep.control.server.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.Annotations;
import org.skep.protocol.RoutePorts;
import org.skep.protocol.TaskPorts;

/**
 * Merges the label of routes by address and by option, so that one change does not drop the password of another change.
 * The core does this, because a rollback must work while the plug-in is stopped.
 */
public final class RouteLabelMerge {
    private static final Pattern SHORT_FORM = Pattern.compile("([^=/:]*)(/[^=:]*)?(?::(.*))?");

    private static final List<String> ACCESS_KEYS = List.of("auth=", "allow=");

    private RouteLabelMerge() {}

    /**
     * Returns the merged annotations with the merged routes, and with the task ports of the resulting labels.
     *
     * @param targetIsOlder whether a release has replaced the target with the base
     */
    static Annotations apply(Annotations merged, Versions<Annotations> all, boolean targetIsOlder) {
        String routes = all.map(labels -> labels.getLabelsOrDefault(RoutePorts.LABEL, ""))
                .merge(texts -> mergeRoutes(texts.map(RouteLabelMerge::routes), targetIsOlder));
        Annotations.Builder result = merged.toBuilder().clearTaskPorts().removeLabels(RoutePorts.LABEL);
        if (!routes.isEmpty()) {
            result.putLabels(RoutePorts.LABEL, routes);
        }
        Annotations labels = result.build();
        return result.addAllTaskPorts(Stream.of(all.target(), all.current())
                        .flatMap(source -> source.getTaskPortsList().stream())
                        .filter(entry -> TaskPorts.applies(entry, labels))
                        .distinct()
                        .toList())
                .build();
    }

    /** Returns the changed annotations with the earlier form of each route whose requests would lose their protection. */
    static Annotations keepingProtection(Annotations before, Annotations changed) {
        List<String> earlier = routes(before);
        List<String> routes = routes(changed);
        List<String> added = routes.stream()
                .filter(route -> covering(route, earlier).isEmpty())
                .toList();
        // The requests of a removed route go to a shorter path. Otherwise, an added route may be the route's new name.
        List<String> opened = earlier.stream()
                .filter(old -> covering(old, routes).map(List::of).orElse(added).stream()
                        .anyMatch(route -> opens(route, old)))
                .toList();
        if (opened.isEmpty()) {
            return changed;
        }
        Stream<String> kept = routes.stream()
                .filter(route -> find(route, opened).isEmpty())
                .filter(route -> !added.contains(route) || opened.stream().noneMatch(old -> opens(route, old)));
        String label = Stream.concat(kept, opened.stream()).collect(Collectors.joining(" "));
        return changed.toBuilder().putLabels(RoutePorts.LABEL, label).build();
    }

    private static boolean opens(String route, String old) {
        return !isRedirect(route)
                && ACCESS_KEYS.stream()
                        .anyMatch(key -> options(route, key).isEmpty()
                                && !options(old, key).isEmpty());
    }

    public static boolean sharesAddress(Annotations service, List<Annotations> others) {
        List<String> taken =
                others.stream().flatMap(other -> routes(other).stream()).toList();
        return routes(service).stream().anyMatch(route -> find(route, taken).isPresent());
    }

    /** Whether the service has a route with a password or subnets. */
    public static boolean hasProtectedRoute(Annotations service) {
        return routes(service).stream()
                .anyMatch(route -> ACCESS_KEYS.stream()
                        .anyMatch(key -> !options(route, key).isEmpty()));
    }

    private static List<String> routes(Annotations annotations) {
        return routes(annotations.getLabelsOrDefault(RoutePorts.LABEL, ""));
    }

    private static Optional<String> covering(String route, List<String> routes) {
        return routes.stream()
                .filter(other -> prefix(route).startsWith(prefix(other)))
                .max(Comparator.comparingInt(other -> prefix(other).length()));
    }

    private static String mergeRoutes(Versions<List<String>> all, boolean targetIsOlder) {
        return Versions.mergeLists(all, RouteLabelMerge::address, false, RouteLabelMerge::mergeRoute).stream()
                .map(route -> targetIsOlder && find(route, all.target()).isEmpty() && !isRedirect(route)
                        ? withRemovedProtection(route, all)
                        : route)
                .collect(Collectors.joining(" "));
    }

    /** A route that was added for the new revision must not avoid the protection that only the old revision needs. */
    private static String withRemovedProtection(String added, Versions<List<String>> all) {
        // Through another host name or a removed prefix, requests can reach any path of the tasks.
        List<String> reached = covering(added, all.target())
                .filter(old -> !isRedirect(old)
                        && options(old, "strip-prefix").isEmpty()
                        && options(added, "strip-prefix").isEmpty())
                .map(List::of)
                .orElse(all.target());
        Stream<String> inherited = ACCESS_KEYS.stream()
                .filter(key -> options(added, key).isEmpty())
                .flatMap(key -> reached.stream()
                        .filter(old ->
                                options(find(old, all.base()).orElse(""), key).isEmpty())
                        .map(old -> options(old, key))
                        .filter(options -> !options.isEmpty())
                        .limit(1)
                        .flatMap(List::stream));
        return Stream.concat(Stream.of(added), inherited).collect(Collectors.joining(","));
    }

    private static Optional<String> find(String route, List<String> routes) {
        return routes.stream()
                .filter(other -> address(other).equals(address(route)))
                .findFirst();
    }

    private static List<String> options(String route, String key) {
        return longForm(route).stream().filter(option -> option.startsWith(key)).toList();
    }

    private static boolean isRedirect(String route) {
        return !options(route, "redirect=").isEmpty();
    }

    /** Returns {@code HOST/PATH/}. */
    private static String prefix(String route) {
        return address(route).stream()
                .sorted()
                .map(option -> option.split("=", 2)[1])
                .collect(Collectors.joining("", "", "/"));
    }

    private static List<String> routes(String label) {
        return label.isBlank() ? List.of() : List.of(label.strip().split("\\s+"));
    }

    /** Keeps the short form, unless the versions have different forms. */
    private static String mergeRoute(Versions<String> route) {
        Versions<List<String>> written = route.map(text -> List.of(text.split(",")));
        boolean sameAddress = written.stream()
                        .map(parts -> parts.stream().findFirst())
                        .distinct()
                        .count()
                == 1;
        return String.join(
                ",",
                Versions.mergeLists(
                        sameAddress ? written : route.map(RouteLabelMerge::longForm),
                        option -> option.split("=", 2)[0],
                        false,
                        Versions::current));
    }

    private static Set<String> address(String route) {
        return longForm(route).stream()
                .filter(option -> option.startsWith("host=") || option.startsWith("path="))
                .map(option ->
                        option.startsWith("host=") ? option.toLowerCase(Locale.ROOT) : option.replaceFirst("/$", ""))
                .filter(option -> !option.equals("path="))
                .collect(Collectors.toSet());
    }

    private static List<String> longForm(String route) {
        List<String> options = new ArrayList<>(List.of(route.split(",", -1)));
        Matcher shortForm = SHORT_FORM.matcher(options.get(0));
        if (shortForm.matches()) {
            options.set(0, "host=" + shortForm.group(1));
            Optional.ofNullable(shortForm.group(3)).ifPresent(port -> options.add(1, "target=" + port));
            Optional.ofNullable(shortForm.group(2)).ifPresent(path -> options.add(1, "path=" + path));
        }
        return options;
    }
}
