package org.skep.overview.snapshot;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.control.Events.Event;

/** Converts events to the dashboard's JSON form. */
public final class EventView {

    private static final String OLD_SUFFIX = ".old";
    private static final String NEW_SUFFIX = ".new";

    private EventView() {}

    /** @param events the events by sequence number */
    public static Map<String, Object> of(Map<Long, Event> events) {
        Map<String, Object> views = new HashMap<>();
        events.forEach((number, event) -> views.put(number.toString(), of(event)));
        return views;
    }

    private static Map<String, Object> of(Event event) {
        Map<String, String> attributes = event.attributes();
        Map<String, Object> changes = new TreeMap<>();
        attributes.forEach((name, value) -> {
            if (name.endsWith(NEW_SUFFIX)) {
                String field = name.substring(0, name.length() - NEW_SUFFIX.length());
                changes.put(field, List.of(attributes.getOrDefault(field + OLD_SUFFIX, ""), value));
            }
        });
        return Map.of(
                "time", event.time().toEpochMilli(),
                "type", event.type(),
                "action", event.action(),
                "id", event.id(),
                "name", attributes.getOrDefault("name", event.id()),
                "changes", changes);
    }
}
