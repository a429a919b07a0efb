package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.testing.PartialStub;

class RemovalRetryTest {

    @Test
    void pruneSkipsAnObjectThatTheEngineNoLongerHas() {
        byte[] body = "{\"message\":\"get data: no such volume\"}".getBytes(StandardCharsets.UTF_8);
        EngineResponse response = new EngineResponse(404, Map.of(), new ByteArrayInputStream(body));
        LocalEngineClient engine =
                new LocalEngineClient(() -> PartialStub.of(EngineAccess.class, Map.of("request", args -> response)));

        assertThat(RemovalRetry.removeUnused(() -> engine.send("DELETE", "/volumes/data", null)))
                .isFalse();
    }
}
