package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.SwarmLifecycle;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;

/** Tests {@code /events} on a manager. */
class EventEndpointsTest {

    private static final Events.Event EVENT = new Events.Event(Instant.EPOCH, "service", "create", "web1", Map.of());

    private static String events(String engine, String query) throws Exception {
        Events events = PartialStub.of(Events.class, Map.of("follow", EventEndpointsTest::emitEvent));
        SwarmLifecycle.Status status = new SwarmLifecycle.Status(
                SwarmLifecycle.State.ACTIVE,
                "n1",
                "c1",
                true,
                true,
                "",
                "",
                "",
                Optional.empty(),
                List.of(),
                "a",
                "docker",
                "");
        EngineAccess refusing = PartialStub.of(EngineAccess.class, Map.of("request", args -> {
            throw SkepException.resource(engine, "no engine answers", "", null);
        }));
        RecordingExchange asked = new RecordingExchange(Role.VIEWER, "GET", "/events" + query, "");
        try (DisconnectWatcher attendance = new DisconnectWatcher()) {
            ApiRouter routes = new ApiRouter();
            new EventEndpoints(
                            PartialStub.of(Control.class, Map.of("events", args -> events)),
                            PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> status)),
                            new LocalEngineClient(() -> refusing),
                            attendance)
                    .register(routes);
            routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of("/events"));
        }
        return asked.text();
    }

    @SuppressWarnings("unchecked")
    private static Object emitEvent(Object... args) {
        ((Consumer<Events.Event>) args[3]).accept(EVENT);
        return null;
    }

    @Test
    void failsWhenRequestedEngineIsUnreachable() throws Exception {
        assertThatThrownBy(() -> events("ENGINE_UNAVAILABLE", "")).hasMessage("no engine answers");

        String services = "?filters=" + Filters.encode(Map.of("type", List.of("service")));
        assertThat(events("ENGINE_UNAVAILABLE", services)).contains("web1");
    }

    @Test
    void streamsSwarmEventsWithoutEngine() throws Exception {
        assertThat(events("NO_ENGINE", "")).contains("web1");
    }
}
