package org.skep.docker.api.testing;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.http.Exchange;

/** An engine that serves a fixed set of objects. */
public record StubEngineAccess(Map<String, String> objects) implements EngineAccess {

    @Override
    public void handle(Exchange exchange, String version, String path) {
        throw new AssertionError(path + " was not to be passed on");
    }

    @Override
    public EngineResponse request(String method, String target, byte[] body) {
        String known = objects.get(target);
        String said = known == null ? "{\"message\":\"not found\"}" : known;
        return new EngineResponse(
                known == null ? 404 : 200, Map.of(), new ByteArrayInputStream(said.getBytes(StandardCharsets.UTF_8)));
    }
}
