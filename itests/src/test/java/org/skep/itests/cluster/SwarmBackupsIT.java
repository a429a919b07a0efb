package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RESTIC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.WebhookReceiver;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Backups of a whole swarm with failures, retention, the restore of a stack, a rehearsal and a returning host. */
@Requires(RESTIC)
class SwarmBackupsIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    private static final String PASSWORD = "first line\r\nsecond line\r\n";

    private static final String STACK = """
            services:
              db:
                image: skep.internal/busybox
                command: sh -c 'ls /var/lib/mysql >/seen; exec sleep 90031'
                stop_signal: SIGKILL
                volumes: ["data:/var/lib/mysql", "/etc/passwd:/host:ro"]
                deploy: {placement: {constraints: [node.labels.db==1]}, update_config: {monitor: 100ms}}
              once:
                image: busybox
                command: "true"
                deploy: {mode: replicated-job}
            volumes: {data: {}}
            """;

    private final VirtualHost production = hosts.get(1);
    private final VirtualHost copy = hosts.get(2);
    private final VirtualHost replacement = hosts.get(3);
    private final Path repository = production.home().resolve("backups");
    private final Path password = production.home().resolve("password");
    private final String restore = "swarm restore -f --repository " + repository + " --passphrase-file " + password;

    @Test
    void protectsAndRestoresASwarm() throws IOException, InterruptedException {
        try (WebhookReceiver alerts = new WebhookReceiver(hosts, 204)) {
            deploy();
            String earlier = backUpWithRetention();
            reportDamage();
            alerts.await("restore-test-failed");
            restoreRemovedStack();
            rehearse(earlier);
            resumeAndKeepNewerData(alerts);
            keepRestoredBackupAndReportMissingSnapshot();
        }
    }

    private void deploy() throws IOException {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker").launch());
        SwarmFixture swarm = SwarmFixture.of(List.of(production), List.of());
        hosts.all().forEach(host -> host.skepd().awaitReady());
        swarm.skep("notifier create team --type webhook --url " + WebhookReceiver.URL);
        swarm.createSecret("password", PASSWORD);
        swarm.skep("backup-target create offsite --password-secret password --repository "
                + Files.createDirectory(repository));
        swarm.skep("node update --label-add db=1 host1");
        Path archive = production.home().resolve("busybox.tar");
        production
                .engine()
                .docker("create", "--name", "base", "busybox", "true")
                .expectSuccess();
        production
                .engine()
                .docker("commit", "--change", "VOLUME /declared", "base", "busybox")
                .expectSuccess();
        production.engine().docker("save", "-o", archive.toString(), "busybox").expectSuccess();
        swarm.skep("image load " + archive);
        swarm.skep("stack deploy app -c " + Files.writeString(production.home().resolve("app.yaml"), STACK));
        assertThat(swarm.skep("backup status"))
                .containsPattern("volume app_data +Everything")
                .containsPattern("anonymous volume /declared +Not covered +used by service app_db")
                .containsPattern("bind mount /etc/passwd +Not covered");
    }

    /** Returns the ID of the backup before the newest. */
    private String backUpWithRetention() {
        write("first");
        ok(production, "volume update app_data --backup-mode live");
        assertThat(run(production, "swarm backup --target offsite").expect(0).err())
                .contains("app_data looks like a database", "--backup-mode pause");
        write("second");
        assertThat(run(production, "swarm backup --target offsite").expect(0).err())
                .doesNotContain("database");
        assertThat(ok(production, "backup ls")).contains("some snapshots are not consistent");
        ok(production, "volume update app_data --backup-mode pause");
        String own = ok(production, "volume backup app_data --keep-last 1").strip();
        write("third");
        ok(production, "swarm backup --target offsite --keep-last 2");
        assertThat(ok(production, "volume snapshots -q app_data").lines())
                .as("two of the swarm's snapshots, and the volume's own")
                .hasSize(3)
                .contains(own);
        List<String> backups = ok(production, "backup ls -q").lines().toList();
        assertThat(backups).hasSize(2);
        return backups.get(0);
    }

    private void reportDamage() throws IOException {
        Files.writeString(password, "wrong");
        assertThat(run(copy, restore).expect(1).err()).contains("the password does not open the repository");
        Files.writeString(password, PASSWORD);

        invertFirstBytes();
        assertThat(run(copy, restore).expect(1).err())
                .contains("cannot read the snapshot of volume app_data", "nothing has changed");
        assertThat(ok(copy, "info")).contains("inactive");
        assertThat(copy.engine().docker("volume", "ls", "-q").expectSuccess()).isEmpty();
        assertThat(run(production, "backup-target verify offsite").expect(1).err())
                .contains("failed: volume app_data: node host1: restic");
        assertThat(ok(production, "backup status")).contains("The restore test of target offsite failed");

        invertFirstBytes();
    }

    /** Damages the volume's data files without changing their sizes, or undoes the damage. */
    private void invertFirstBytes() throws IOException {
        for (Path file : files(repository.resolve("app_data/data"))) {
            byte[] content = Files.readAllBytes(file);
            content[0] = (byte) ~content[0];
            Files.write(file, content);
        }
    }

    private void restoreRemovedStack() {
        write("mistake");
        assertThat(production
                        .skepd()
                        .shell()
                        .run("stack restore app", "n\n", SwarmFixture.TIMEOUT)
                        .err())
                .containsPattern("volume app_data: .* OVERWRITES the data on node host1")
                .contains("cancelled");
        assertThat(read(production)).contains("mistake");
        ok(production, "stack rm app");
        ok(production, "image rm -f skep.internal/busybox");
        ok(production, "stack restore -f app");
        assertThat(read(production)).containsExactly("rows", "third");
    }

    private void rehearse(String backup) throws IOException {
        List<Path> before = files(repository);
        assertThat(ok(copy, restore + " -d --rehearse --backup " + backup))
                .contains("later: no active node meets the constraints node.labels.db==1");
        ok(copy, "node update --label-add db=1 host2");
        assertThat(read(copy)).containsExactly("rows", "second");
        assertThat(run(copy, "swarm backup --target offsite").expect(1).err()).contains("rehearsal");
        assertThat(run(copy, "volume backup app_data --target offsite")
                        .expect(1)
                        .err())
                .contains("rehearsal");
        assertThat(files(repository)).isEqualTo(before);
        copy.powerOff();
    }

    private void resumeAndKeepNewerData(WebhookReceiver alerts) throws InterruptedException {
        write("newer");
        ok(production, "swarm leave --force");
        ok(replacement, restore + " -d");
        SwarmFixture.join(production, replacement, "worker");
        awaitOutput(replacement, "node update --label-add db=1 host1", "host1");
        awaitOutput(
                replacement, "service ps --no-trunc app_db", "node host1 has data that may be newer than the backup");
        assertThat(run(replacement, "swarm backup --target offsite").expect(1).err())
                .contains("the restore is not complete");

        ok(replacement, "node update --label-add db=1 host3");
        awaitOutput(replacement, "volume inspect app_data", "\"restore\"");
        replacement.skepd().kill();
        replacement.skepd().start();
        assertThat(read(replacement)).containsExactly("rows", "third");
        assertThat(SwarmFixture.table(replacement, "service ps app_once", "Node"))
                .as("the completed job did not run again")
                .hasSize(1)
                .noneMatch(row -> row.get(0).startsWith("host"));

        alerts.await("volume update app_data --use-node host1");
        awaitOutput(replacement, "volume update app_data --use-node host1", "app_data");
        assertThat(read(replacement)).containsExactly("rows", "newer");
    }

    private void keepRestoredBackupAndReportMissingSnapshot() {
        String restored = last(ok(replacement, "backup ls -q"));
        ok(replacement, "swarm backup --target offsite --keep-last 1");
        List<String> backups = ok(replacement, "backup ls -q").lines().toList();
        assertThat(backups).hasSize(2).startsWith(restored);

        String snapshot = last(ok(replacement, "volume snapshots -q app_data"));
        assertThat(run(replacement, "volume forget -f app_data " + snapshot)
                        .expect(0)
                        .err())
                .contains("A backup of the swarm needs snapshot " + snapshot);
        assertThat(ok(replacement, "backup status"))
                .containsPattern("volume app_data +Everything +snapshot " + snapshot + " is missing")
                .contains("names them: " + restored);

        ok(replacement, "backup-target forget -f offsite " + backups.get(1));
        assertThat(ok(replacement, "backup status"))
                .containsPattern("the backup of .* is missing")
                .containsPattern("volume app_data +Changes since");
    }

    private static String last(String lines) {
        return lines.lines().reduce((earlier, later) -> later).orElseThrow();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private void write(String text) {
        ok(production, "task exec app_db.1 sh -c 'echo " + text + " >/var/lib/mysql/rows'");
    }

    /** Returns the files that the task found at its start, and the data. */
    private static List<String> read(VirtualHost manager) {
        return SwarmFixture.awaitValue(
                        "the database runs",
                        () -> Optional.of(ok(manager, "task exec app_db.1 cat /seen /var/lib/mysql/rows")
                                .lines()
                                .toList()))
                .orElseThrow();
    }

    private static void awaitOutput(VirtualHost host, String line, String text) {
        SwarmFixture.eventually(line + " prints " + text, () -> {
            assertThat(ok(host, line)).contains(text);
            return true;
        });
    }

    private static Result run(VirtualHost host, String line) {
        return host.skepd().shell().run(line, "", Duration.ofMinutes(5));
    }

    private static String ok(VirtualHost host, String line) {
        return run(host, line).expectSuccess();
    }
}
