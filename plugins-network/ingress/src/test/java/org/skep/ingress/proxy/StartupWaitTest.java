package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

class StartupWaitTest extends HaproxyFixture {

    private static final String LOOPBACK = "127.0.0.1";

    private Duration elapsed = Duration.ZERO;
    private final StartupWait wait = new StartupWait(() -> elapsed.toNanos());
    private final Server unreachable = new Server("a", LOOPBACK, FreePort.next(), LOOPBACK, false);

    @BeforeEach
    void createFiles() throws IOException {
        files.create();
    }

    private boolean isOver(Server... servers) throws IOException {
        return wait.isOver(new Haproxy(files), List.of(Set.of(servers)), false);
    }

    @Test
    void endsPermanentlyWhenOneTaskAcceptsAConnection() throws IOException {
        int port = first.asTaskOf("web").hostPorts().get(0).published();

        assertThat(isOver(unreachable)).isFalse();
        assertThat(isOver(unreachable, new Server("b", LOOPBACK, port, LOOPBACK, false)))
                .isTrue();
        assertThat(isOver(unreachable)).isTrue();
    }

    @Test
    void endsFifteenSecondsAfterTheFirstAttempt() throws IOException {
        elapsed = Duration.ofHours(1);
        assertThat(isOver(unreachable)).isFalse();
        elapsed = elapsed.plusSeconds(14);
        assertThat(isOver(unreachable)).isFalse();
        elapsed = elapsed.plusSeconds(1);
        assertThat(isOver(unreachable)).isTrue();
    }

    @Test
    void waitsForTheOverlayDriver() throws IOException {
        assertThat(wait.isOver(new Haproxy(files), List.of(), true)).isFalse();
    }

    @Test
    void ignoresTasksWithHostPorts() throws IOException {
        assertThat(isOver(new Server("a", LOOPBACK, unreachable.port(), "", false)))
                .isTrue();
    }

    @Test
    @Requires(HAPROXY)
    void doesNotDelayUpdatesOfARunningProcess() throws Exception {
        apply();

        assertThat(isOver(unreachable)).isTrue();
    }
}
