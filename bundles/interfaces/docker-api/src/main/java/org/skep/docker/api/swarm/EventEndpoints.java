package org.skep.docker.api.swarm;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.SwarmLifecycle;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.Timestamps;

/** Handles {@code /events} by merging swarm events with the events of this node's engine. */
public record EventEndpoints(
        Control control, SwarmLifecycle swarm, LocalEngineClient engine, DisconnectWatcher disconnectWatcher) {

    public void register(ApiRouter routes) {
        routes.get("/events", this::follow);
    }

    private void follow(ApiCall call) throws IOException, InterruptedException {
        EventFilter filter = EventFilter.of(call);
        Optional<Instant> since = call.query("since").flatMap(Timestamps::parse);
        Optional<Instant> until = call.query("until").flatMap(Timestamps::parse);
        boolean isManager = new ManagerRoleGuard(swarm).isManager();
        // A manager without an engine still streams swarm events, so openStream returns an empty response on such a
        // manager. On any other node without an engine, openStream throws.
        try (EngineResponse engineEvents = filter.includesEngineEvents()
                ? engine.openStream("/events?" + call.exchange().rawQuery(), isManager)
                : EngineResponse.EMPTY) {
            // Look up the swarm's events while an error can still change the status.
            Optional<Events> swarmEvents =
                    isManager && (filter.includesSwarmEvents() || engineEvents == EngineResponse.EMPTY)
                            ? Optional.of(control.events())
                            : Optional.empty();
            // The server ends the stream when this method returns. After an error the server aborts the connection
            // instead, so that the client does not take the events for complete.
            OutputStream stream = call.stream("application/json");
            disconnectWatcher.runUntilDisconnect(call.exchange(), () -> {
                CompletableFuture<Void> engineCopy = disconnectWatcher.runAsync(() -> copy(engineEvents, stream));
                if (swarmEvents.isPresent()) {
                    Thread requestThread = Thread.currentThread();
                    if (engineEvents != EngineResponse.EMPTY && until.isEmpty()) {
                        // End the stream when the engine restarts, so that the client reconnects.
                        engineCopy.whenComplete((done, failure) -> requestThread.interrupt());
                    }
                    try {
                        swarmEvents.get().follow(since, until, filter.includesTasks(), event -> {
                            if (filter.test(event)) {
                                write(stream, ApiCall.toJsonLine(EventFilter.toJson(event)));
                            }
                        });
                    } catch (InterruptedException e) {
                        // If the engine's stream has ended, the interrupt came from the callback above and is not an
                        // error.
                        if (!engineCopy.isDone()) {
                            throw e;
                        }
                    }
                }
                await(engineCopy);
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void await(CompletableFuture<Void> engineCopy) throws InterruptedException {
        try {
            engineCopy.get();
        } catch (ExecutionException e) {
            // The engine or the client disconnected, which ends the stream.
            return;
        }
    }

    private static void copy(EngineResponse source, OutputStream stream) {
        try {
            BufferedReader lines = new BufferedReader(new InputStreamReader(source.body(), StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                write(stream, (EngineEvents.withoutExecArguments(line) + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(OutputStream stream, byte[] line) {
        synchronized (stream) {
            try {
                stream.write(line);
                stream.flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
