package org.skep.dispatcher.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.skep.dispatcher.session.NodeSession;
import org.skep.dispatcher.session.SessionPeer;
import org.skep.dispatcher.stream.LocalMessageStream;
import org.skep.dispatcher.topology.NetworkTopology;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.SessionMessage;

class SilenceTimerTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final SilenceTimer timer = new SilenceTimer();
    private final NodeSession session = new NodeSession(
            "n1",
            new NetworkTopology(),
            new SessionPeer("i", "", "", false),
            NodeDescription.getDefaultInstance(),
            new LocalMessageStream<SessionMessage>(message -> {}, ending -> {}),
            START);

    @Test
    void measuresTimeSinceLastContact() {
        tick(0, 500, 1000);
        session.recordContact(at(700));
        tick(1500);
        assertThat(silence(1500)).isEqualTo(Duration.ofMillis(800));
    }

    @Test
    void startsMeasuringAtFirstTick() {
        tick(10_000);
        assertThat(silence(10_400)).isEqualTo(Duration.ofMillis(400));
    }

    @Test
    void restartsAfterLeaderPause() {
        tick(0, 500, 9_000);
        assertThat(silence(9_000)).isZero();
        tick(9_500);
        assertThat(silence(9_500)).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void restartsAfterClockJump() {
        tick(0, 500, 3_600_000, 3_600_500);
        assertThat(silence(3_600_500)).isEqualTo(Duration.ofMillis(500));
        session.recordContact(at(3_600_600));
        tick(1_000, 1_500);
        assertThat(silence(1_500)).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void ignoresSmallBackwardClockStep() {
        tick(0, 500, 1_000, 3_600_000);
        tick(3_600_500, 3_601_000);
        session.recordContact(at(3_601_300));
        tick(3_601_200);
        assertThat(silence(3_601_200)).isZero();
        tick(3_601_700);
        assertThat(silence(3_601_700)).isEqualTo(Duration.ofMillis(400));
    }

    private void tick(long... millis) {
        for (long moment : millis) {
            timer.tick(at(moment));
        }
    }

    private Duration silence(long millis) {
        return timer.elapsedSince(session.lastContact(), at(millis));
    }

    private static Instant at(long millis) {
        return START.plusMillis(millis);
    }
}
