package org.skep.docker.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.control.Events;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.Filters;
import org.skep.docker.json.Tree;

/** Applies the filters of an {@code /events} request to swarm events. */
record EventFilter(Filters filters) {

    private static final String TYPE = "type";
    private static final String SCOPE = "scope";
    private static final String TASK = "task";
    private static final String SWARM = "swarm";

    /** Filters that name an object. For example, the filter {@code service} matches only service events. */
    private static final List<String> OBJECT_FILTERS = List.of(
            "config", "container", "daemon", "image", "network", "node", "plugin", "secret", "service", "volume");

    /** Event types that the engine never reports. */
    private static final List<String> SWARM_ONLY_TYPES = List.of("config", "node", "secret", "service", TASK);

    /**
     * The prefix of the attributes that describe desired state. These attributes are omitted, because swarm mode does
     * not report them.
     */
    private static final String DESIRED_PREFIX = "desired";

    static EventFilter of(ApiCall call) {
        return new EventFilter(call.filters(
                "config",
                "container",
                "daemon",
                "event",
                "image",
                "label",
                "network",
                "node",
                "plugin",
                SCOPE,
                "secret",
                "service",
                TYPE,
                "volume"));
    }

    boolean includesEngineEvents() {
        return filters.matchesAny(TYPE, type -> !SWARM_ONLY_TYPES.contains(type))
                && filters.matchesAny(SCOPE, "local"::equals);
    }

    boolean includesSwarmEvents() {
        return filters.matchesAny(TYPE, type -> !type.equals("container"))
                && filters.get("container").isEmpty()
                && filters.matchesAny(SCOPE, SWARM::equals);
    }

    /** Task events are frequent, so they are included only if the type filter names the task type. */
    boolean includesTasks() {
        return filters.get(TYPE).contains(TASK);
    }

    boolean test(Events.Event event) {
        return filters.matchesAny(TYPE, event.type()::equals)
                && filters.matchesAny(SCOPE, SWARM::equals)
                && filters.matchesAny("event", event.action()::equals)
                && filters.matchesLabels("label", event.attributes())
                && OBJECT_FILTERS.stream()
                        .allMatch(type -> filters.matchesAny(type, name -> isAbout(event, type, name)));
    }

    private static boolean isAbout(Events.Event event, String type, String nameOrIdPrefix) {
        return event.type().equals(type)
                && (event.id().startsWith(nameOrIdPrefix)
                        || nameOrIdPrefix.equals(event.attributes().get("name")));
    }

    static Map<String, Object> toJson(Events.Event event) {
        Map<String, String> attributes = new TreeMap<>(event.attributes());
        attributes.keySet().removeIf(name -> name.startsWith(DESIRED_PREFIX));
        return new Tree()
                .put("Type", event.type())
                .put("Action", event.action())
                .put(
                        "Actor",
                        new Tree()
                                .put("ID", event.id())
                                .put("Attributes", attributes)
                                .build())
                .put(SCOPE, SWARM)
                .put("time", event.time().getEpochSecond())
                .put(
                        "timeNano",
                        event.time().getEpochSecond() * 1_000_000_000L
                                + event.time().getNano())
                .build();
    }
}
