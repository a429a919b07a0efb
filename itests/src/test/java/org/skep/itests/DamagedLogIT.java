package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.itests.ProcessRunner.Result;

/** The daemon never modifies a corrupt Raft log unless the operator requests a repair. */
class DamagedLogIT {

    @Test
    void corruptLogStopsDaemonUntilRepaired() throws IOException {
        try (SkepNode node = SkepNode.started("damaged")) {
            node.init();
            node.skep("volume", "create", "first").expectSuccess();
            Path raft = node.stateDir().resolve("raft");
            node.skepWithInput("x".repeat(50_000), "config", "create", "big", "-")
                    .expectSuccess();
            node.stop();
            byte[] damaged = corruptByte(findLogFile(raft), 25_000);

            node.launch();
            assertThat(node.awaitExit(Duration.ofSeconds(30))).isEqualTo(1);
            // The shell may have started before the failure.
            assertThat(node.consoleOutput().lines())
                    .filteredOn(line -> !line.contains(" ready: "))
                    .singleElement()
                    .asString()
                    .contains(findLogFile(raft).toString(), "skepd repair-log --state-dir " + node.stateDir());
            assertThat(findLogFile(raft)).hasBinaryContent(damaged);

            Result shown = node.skepd("repair-log");
            assertThat(shown.status()).isEqualTo(1);
            assertThat(shown.out()).contains("is damaged", "nothing was changed");
            assertThat(findLogFile(raft)).hasBinaryContent(damaged);

            assertThat(node.skepd("repair-log", "--apply").expectSuccess()).contains("is now intact");
            node.start();
            assertThat(node.skep("volume", "ls", "-q").expectSuccess().lines()).containsExactly("first");
        }
    }

    private static Path findLogFile(Path raft) throws IOException {
        try (Stream<Path> files = Files.list(raft)) {
            List<Path> logs =
                    files.filter(file -> file.toString().endsWith(".log")).toList();
            assertThat(logs).hasSize(1);
            return logs.get(0);
        }
    }

    private static byte[] corruptByte(Path file, int offsetFromEnd) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int end = content.length;
        // The reserved space follows the entries.
        while (content[end - 1] == 0) {
            end--;
        }
        content[end - offsetFromEnd] ^= 1;
        Files.write(file, content);
        return content;
    }
}
