package org.skep.file.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.node.NodeConfig;
import org.skep.backup.file.BackupFile;
import org.skep.backup.file.Passphrase;
import org.skep.control.Backups;
import org.skep.control.Control;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.protocol.Cluster;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ObjectList;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** A manager that keeps its two newest backups, one a day. */
@Tag("slow")
class ScheduledBackupsTest {

    @TempDir
    Path directory;

    @TempDir
    Path elsewhere;

    private final ManualLoops loops = new ManualLoops();
    private final TestStore store = new TestStore(loops.clock());
    private ScheduledBackups scheduled;
    private String swarmId = "swarm";

    private void start() throws IOException {
        Files.writeString(elsewhere.resolve("key"), "correct horse battery\n");
        InetSocketAddress nowhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        NodeConfig config = new NodeConfig(
                "0.1.0",
                elsewhere,
                "alpha",
                nowhere,
                NodeConfig.RuntimeChoice.AUTO,
                Optional.empty(),
                Map.of(),
                NodeConfig.LogLevel.INFO,
                List.of(),
                nowhere,
                NodeConfig.ApiEndpoints.NONE,
                Optional.of(new NodeConfig.Backups(directory, elsewhere.resolve("key"), Duration.ofDays(1), 2)));
        ObjectChange swarm = ObjectChange.newBuilder()
                .setCluster(Cluster.newBuilder().setId(swarmId))
                .build();
        FakeLeader leader = new FakeLeader()
                .on(
                        ControlGrpc.getListObjectsMethod(),
                        request -> ObjectList.newBuilder().addObjects(swarm).build());
        Control control = new StubControl(leader) {
            @Override
            public Backups backups() {
                return new Backups(leader(), () -> Instant.EPOCH);
            }
        };
        scheduled = new ScheduledBackups(config, control, store, loops);
        scheduled.start();
        loops.advance(Duration.ofSeconds(10));
    }

    @AfterEach
    void stop() {
        scheduled.close();
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void keepsNewestBackupsAndThoseOfOtherManagers() throws IOException {
        Files.writeString(directory.resolve("beta-20200101T000000Z.backup"), "");
        start();
        String first = files().get(0);
        assertThat(first).startsWith("alpha-");
        assertThat(BackupFile.open(
                                first,
                                Files.readAllBytes(directory.resolve(first)),
                                Passphrase.of("correct horse battery"))
                        .madeBy())
                .isEqualTo("alpha");

        scheduled.close();
        start();
        assertThat(files()).as("a restart does not trigger a backup").hasSize(2);

        loops.advance(Duration.ofDays(1));
        assertThat(files()).hasSize(3).contains(first);
        loops.advance(Duration.ofDays(1));
        assertThat(files()).hasSize(3).doesNotContain(first).contains("beta-20200101T000000Z.backup");
    }

    @Test
    void newSwarmKeepsTheBackupsOfTheLostSwarm() throws IOException {
        start();
        String ofLostSwarm = files().get(0);
        scheduled.close();

        swarmId = "new";
        start();
        loops.advance(Duration.ofDays(3));

        assertThat(files()).hasSize(3).contains(ofLostSwarm);
    }

    @Test
    void ignoresBackupWithFutureTimestamp() throws IOException {
        String future = "alpha-20300101T000000Z.backup";
        Files.writeString(directory.resolve(future), "");
        start();
        assertThat(files()).hasSize(2);

        loops.advance(Duration.ofDays(2));
        assertThat(files()).hasSize(3).contains(future);
    }

    @Test
    void retriesWhenDirectoryIsMissing() throws IOException {
        Files.delete(directory);
        start();
        Files.createDirectory(directory);
        assertThat(files()).isEmpty();

        loops.advance(Duration.ofMinutes(10));
        assertThat(files()).hasSize(1);
    }

    @Test
    void pausesDuringARestore() throws IOException {
        store.write(tx -> tx.create(Cluster.newBuilder()
                .setId(swarmId)
                .setRestoreMode(SwarmRestoreMode.RESTORING)
                .build()));
        start();
        assertThat(files()).isEmpty();

        store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().clearRestoreMode().build()));
        loops.advance(Duration.ofSeconds(10));
        assertThat(files()).hasSize(1);
    }

    @Test
    void reportsAFailureUntilABackupSucceeds() throws IOException {
        Files.delete(directory);
        start();
        assertThat(scheduled.run()).hasSize(1);
        assertThat(scheduled.handle(new ScheduledBackups.Request()).failure())
                .startsWith("cannot write to " + directory);

        Files.createDirectory(directory);
        loops.advance(Duration.ofMinutes(10));
        assertThat(scheduled.handle(new ScheduledBackups.Request()).failure()).isEmpty();
        assertThat(scheduled.run()).isEmpty();
    }
}
