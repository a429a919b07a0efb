package org.skep.alerts.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.alerts.AlertSettings;
import org.skep.alerts.channel.HttpSender;
import org.skep.alerts.testing.Receiver;
import org.skep.api.swarm.RestoreMode;
import org.skep.testkit.TestSwarm;

class HeartbeatControllerTest {

    @Test
    void requestsUrlEveryMinuteWhileSwarmHasLeader() {
        try (TestSwarm swarm = new TestSwarm();
                Receiver receiver = new Receiver()) {
            swarm.start(new HeartbeatController(new HttpSender()));
            swarm.set(AlertSettings.HEARTBEAT_URL, receiver.url().reveal());

            assertThat(receiver.requests()).hasSize(1);
            swarm.advance(Duration.ofSeconds(90));
            assertThat(receiver.requests()).hasSize(2);
            receiver.respond(500, Map.of());
            swarm.advance(Duration.ofMinutes(1));
            swarm.advance(Duration.ofMinutes(1));
            assertThat(receiver.requests()).hasSize(4);

            swarm.loseLeader();
            swarm.advance(Duration.ofMinutes(5));
            assertThat(receiver.requests()).hasSize(4);
            assertThat(swarm.failures()).isEmpty();
        }
    }

    @Test
    void rehearsalSendsNoHeartbeat() {
        try (TestSwarm swarm = new TestSwarm();
                Receiver receiver = new Receiver()) {
            swarm.set(AlertSettings.HEARTBEAT_URL, receiver.url().reveal());
            swarm.setRestoreMode(RestoreMode.REHEARSAL);
            swarm.start(new HeartbeatController(new HttpSender()));
            swarm.advance(Duration.ofMinutes(2));
            assertThat(receiver.requests()).isEmpty();

            swarm.setRestoreMode(RestoreMode.RESTORING);
            swarm.advance(Duration.ofMinutes(1));
            assertThat(receiver.requests()).isNotEmpty();
        }
    }
}
