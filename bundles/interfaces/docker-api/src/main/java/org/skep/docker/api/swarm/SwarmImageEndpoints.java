package org.skep.docker.api.swarm;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.control.access.Permission;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.LocalEngineClient;

/**
 * Handles {@code docker push} and digest lookups for the images that the swarm stores. Requests for other images go to
 * the engine.
 *
 * @param pusher supplies null while the Docker runtime's bundle is not running
 * @param registry supplies null while this node is not in a swarm
 */
public record SwarmImageEndpoints(
        LocalEngineClient engine,
        Supplier<ImagePusher> pusher,
        Supplier<SwarmRegistry> registry,
        DisconnectWatcher disconnectWatcher) {

    private static final int DISTRIBUTION_VERSION = 30;

    public void register(ApiRouter routes) {
        routes.add("POST", "/images/{*}/push", Permission.MANAGE_ENGINE, this::push)
                .add("GET", "/distribution/{*}/json", DISTRIBUTION_VERSION, Permission.USE_REGISTRIES, this::inspect);
    }

    private void inspect(ApiCall call) throws IOException, InterruptedException {
        if (!SwarmImageName.hasHost(call.name())) {
            engine.proxy(call);
            return;
        }
        ResolvedImage image = require(registry).resolve(SwarmImageName.parse(call.name()));
        call.respond(Map.of(
                "Descriptor",
                Map.of("digest", SwarmImageName.parse(image.reference()).digest()),
                "Platforms",
                image.platforms().stream()
                        .map(platform -> Map.of("os", platform.os(), "architecture", platform.architecture()))
                        .toList()));
    }

    private void push(ApiCall call) throws IOException, InterruptedException {
        if (!SwarmImageName.hasHost(call.name())) {
            engine.proxy(call);
            return;
        }
        String name = call.name()
                + call.query("tag")
                        .filter(tag -> !tag.isEmpty())
                        .map(tag -> ":" + tag)
                        .orElse("");
        SwarmImageName image = SwarmImageName.parse(name);
        if (!image.toString().equals(name)
                || !image.digest().isEmpty()
                || call.query("platform").isPresent()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "cannot push " + name + ": Skep pushes one tag at a time, with all its platforms",
                    "specify a tag, and omit --all-tags and --platform");
        }
        ImagePusher current = require(pusher);
        OutputStream stream = call.stream("application/json");
        try {
            disconnectWatcher.runUntilDisconnect(
                    call.exchange(), () -> current.push(image, line -> write(stream, Map.of("status", line))));
        } catch (SkepException e) {
            // As the engine does, report the failure of a started push in the stream.
            write(stream, Map.of("errorDetail", Map.of("message", e.line()), "error", e.line()));
        }
    }

    private static void write(OutputStream stream, Object message) {
        try {
            stream.write(ApiCall.toJsonLine(message));
            stream.flush();
        } catch (IOException e) {
            throw SkepException.external("CLIENT_DISCONNECTED", "the client has disconnected", "", e);
        }
    }

    private static <T> T require(Supplier<T> service) {
        return Optional.ofNullable(service.get())
                .orElseThrow(() -> SkepException.state(
                        ErrorCodes.NOT_IN_SWARM,
                        "the images of " + SwarmImageName.HOST + " are not available on this node",
                        "send the request to a manager of the swarm"));
    }
}
