package org.skep.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.daemon.Endpoint;
import org.skep.daemon.ManagerStart;

/** Tests that a stopped manager leaves no threads behind. */
class RaftShutdownTest {

    private static final int UNAUTHENTICATED_CLIENTS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void noThreadOutlivesAManager() throws Exception {
        TestRaftCluster swarm = new TestRaftCluster(directory);
        List<Socket> silent = new ArrayList<>();
        try (TestRaftManager manager = swarm.start("a", ManagerStart.FOUND).awaitLeadership()) {
            Endpoint raft = swarm.raftEndpoint("a");
            // Poll often, because the handshake threads are short-lived.
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> {
                        silent.add(new Socket(raft.host(), raft.port()));
                        return threads().stream()
                                        .filter(thread -> thread.getName().equals("skep-raft-handshake"))
                                        .count()
                                >= UNAUTHENTICATED_CLIENTS;
                    });
            manager.write("last");
        }
        // A pool terminates shortly before its last thread exits.
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(threads()).isEmpty());
        for (Socket socket : silent) {
            socket.close();
        }
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(RaftShutdownTest::isOurs)
                .toList();
    }

    private static boolean isOurs(Thread thread) {
        return thread.getName().startsWith("skep-raft");
    }
}
