package org.skep.events;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.control.Events.Event;
import org.skep.protocol.Meta;
import org.skep.protocol.Times;
import org.skep.protocol.extension.PluginEvent;
import org.skep.protocol.extension.PluginResource;

/** Extracts the events of a plug-in's transaction from the resource that replicates the events. */
final class PluginEventMapper {

    private static final String EVENTS_KIND = ".events";

    private PluginEventMapper() {}

    /** @param written a created or updated object of any kind; null for a deletion */
    static List<Event> of(Message written) {
        if (!(written instanceof PluginResource resource) || !resource.getKind().equals(EVENTS_KIND)) {
            return List.of();
        }
        Meta meta = resource.getMeta();
        Instant time = Times.instant(meta.hasUpdatedAt() ? meta.getUpdatedAt() : meta.getCreatedAt());
        return resource.getEventsList().stream()
                .map(event -> toEvent(time, resource.getOwner(), event))
                .toList();
    }

    private static Event toEvent(Instant time, String owner, PluginEvent event) {
        Map<String, String> attributes = new HashMap<>();
        event.getAttributesMap().forEach((key, value) -> attributes.put(singleLine(key), singleLine(value)));
        attributes.put("name", singleLine(event.getName()));
        return new Event(time, "plugin", singleLine(event.getAction()), owner, attributes);
    }

    /** Scripts read the output of {@code events} as one event per line. */
    private static String singleLine(String text) {
        return text.replaceAll("\\p{Cntrl}", " ");
    }
}
