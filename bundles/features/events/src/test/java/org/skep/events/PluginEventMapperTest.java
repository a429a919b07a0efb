package org.skep.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.control.Events.Event;
import org.skep.protocol.Meta;
import org.skep.protocol.Service;
import org.skep.protocol.Times;
import org.skep.protocol.extension.PluginEvent;
import org.skep.protocol.extension.PluginResource;

class PluginEventMapperTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static final PluginResource EVENTS = PluginResource.newBuilder()
            .setOwner("org.example")
            .setKind(".events")
            .setMeta(Meta.newBuilder().setUpdatedAt(Times.timestamp(NOW)))
            .addEvents(PluginEvent.newBuilder().setAction("scale").setName("web"))
            .addEvents(PluginEvent.newBuilder().setAction("skip").setName("job").putAttributes("why", "a\nb"))
            .build();

    @Test
    void reportsEachEventOnOneLine() {
        assertThat(PluginEventMapper.of(EVENTS))
                .containsExactly(
                        new Event(NOW, "plugin", "scale", "org.example", Map.of("name", "web")),
                        new Event(NOW, "plugin", "skip", "org.example", Map.of("name", "job", "why", "a b")));
    }

    @Test
    void ignoresOtherObjectsAndDeletions() {
        PluginResource other = EVENTS.toBuilder().setKind("schedule").build();

        assertThat(PluginEventMapper.of(other)).isEmpty();
        assertThat(PluginEventMapper.of(Service.getDefaultInstance())).isEmpty();
        assertThat(PluginEventMapper.of(null)).isEmpty();
    }
}
