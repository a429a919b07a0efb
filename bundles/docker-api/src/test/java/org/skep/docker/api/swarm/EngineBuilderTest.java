package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.docker.api.EngineAnswer;
import org.skep.docker.api.EngineCalls;
import org.skep.docker.api.call.Attendance;
import org.skep.docker.api.call.OwnEngine;
import org.skep.docker.api.testing.Partly;

@Timeout(60)
class EngineBuilderTest {

    @Test
    void anEngineThatHangsKeepsNobodyWaiting() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);
        EngineCalls engine = Partly.a(EngineCalls.class, Map.of("ask", args -> {
            try {
                hangs.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return new EngineAnswer(200, Map.of("builder-version", "2"), EngineAnswer.NONE.body());
        }));
        try (Attendance attendance = new Attendance()) {
            EngineBuilder builder = new EngineBuilder(new OwnEngine(() -> engine), attendance);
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
