package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A manager that returns with an old copy of the state, in which the current managers are still workers. */
class StaleManagerIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void rejoinsManagersThatWerePromotedAfterItsLastSave() throws Exception {
        try (Sandbox sandbox = new Sandbox(Distribution.unpack())) {
            sandbox.run("skep-sandbox start").expectSuccess();
            Path state = sandbox.directory().resolve("node1");
            stopDaemon(state);
            Path saved = Files.copy(state.resolve("store.db"), sandbox.root().resolve("store.db"));
            sandbox.run("skep-sandbox restart node1").expectSuccess();
            awaitManagers(sandbox, "node1", 1);
            sandbox.onManager("skep node promote node2 node3");

            sandbox.run("skep-sandbox kill node1").expectSuccess();
            // A crash loses the changes of the cache since its last save.
            Files.copy(saved, state.resolve("store.db"), StandardCopyOption.REPLACE_EXISTING);
            sandbox.run("skep-sandbox restart node1").expectSuccess();

            awaitManagers(sandbox, "node2", 3);
        }
    }

    private static void stopDaemon(Path state) throws IOException {
        long pid = Long.parseLong(Files.readString(state.resolve("lock")).strip());
        assertThat(ProcessHandle.of(pid).orElseThrow().destroy()).isTrue();
        await().atMost(TIMEOUT).until(() -> Sandbox.procFile(pid + "/cmdline").isEmpty());
    }

    private static void awaitManagers(Sandbox sandbox, String node, int count) {
        String command = "skep-sandbox ssh " + node + " node ls --format '{{.Status}} {{.ManagerStatus}}'";
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(sandbox.run(command).lines())
                        .hasSize(3)
                        .allMatch(line -> line.startsWith("Ready"))
                        .filteredOn(line -> line.matches("Ready (Leader|Reachable)"))
                        .hasSize(count));
    }
}
