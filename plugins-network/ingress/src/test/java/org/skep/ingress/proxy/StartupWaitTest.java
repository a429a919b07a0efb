package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

class StartupWaitTest extends HaproxyFixture {

    private static final String LOOPBACK = "127.0.0.1";

    private Duration elapsed = Duration.ZERO;
    private final StartupWait wait = new StartupWait(() -> elapsed.toNanos());

    /** The host lacks the source address, as before the overlay driver has added the address. */
    private final Server unreachable = new Server("a", LOOPBACK, FreePort.next(), "203.0.113.77", false);

    @BeforeEach
    void createFiles() throws IOException {
        files.create();
    }

    private boolean isOver(Server... servers) throws IOException {
        return wait.isOver(new Haproxy(files), true, List.of(servers));
    }

    @Test
    void endsPermanentlyWhenOneTaskAcceptsAConnection() throws IOException {
        int port = first.asTaskOf("web").hostPorts().get(0).published();

        assertThat(isOver(unreachable)).isFalse();
        Stream<Server> others = IntStream.range(0, 50)
                .mapToObj(n -> new Server("a" + n, LOOPBACK, unreachable.port(), unreachable.source(), false));
        Server open = new Server("b", LOOPBACK, port, LOOPBACK, false);
        assertThat(isOver(Stream.concat(others, Stream.of(open)).toArray(Server[]::new)))
                .isTrue();
        assertThat(isOver(unreachable)).isTrue();
    }

    @Test
    void refusedConnectionShowsThatTheNetworkWorks() throws IOException {
        assertThat(isOver(new Server("a", LOOPBACK, FreePort.next(), LOOPBACK, false)))
                .isTrue();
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
    void waitsForTheRoutesAndTheOverlayDriver() throws IOException {
        assertThat(wait.isOver(new Haproxy(files), false, List.of())).isFalse();
    }

    @Test
    void doesNotWaitWithoutRemoteTasks() throws IOException {
        assertThat(isOver()).isTrue();
    }

    @Test
    @Requires(HAPROXY)
    void doesNotDelayUpdatesOfARunningProcess() throws Exception {
        apply();

        assertThat(isOver(unreachable)).isTrue();
    }
}
