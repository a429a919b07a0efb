package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.docker.api.http.DisconnectWatcher;
import org.skep.docker.api.http.EngineAccess;
import org.skep.docker.api.http.EngineResponse;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.testing.PartialStub;

@Timeout(60)
class BuilderVersionCacheTest {

    @Test
    void hangingEngineDoesNotBlockCallers() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);
        EngineAccess engine = PartialStub.of(EngineAccess.class, Map.of("request", args -> {
            try {
                hangs.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return new EngineResponse(200, Map.of("builder-version", "2"), EngineResponse.EMPTY.body());
        }));
        try (DisconnectWatcher attendance = new DisconnectWatcher()) {
            BuilderVersionCache builder = new BuilderVersionCache(new LocalEngineClient(() -> engine), attendance);
            assertThat(builder.version()).isEmpty();
            assertThat(builder.version()).isEmpty();
            hangs.countDown();
            Optional<String> known = builder.version();
            while (known.isEmpty()) {
                known = builder.version();
            }
            assertThat(known).contains("2");
        }
    }
}
