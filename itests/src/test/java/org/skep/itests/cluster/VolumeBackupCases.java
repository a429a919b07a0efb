package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.RCLONE;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.SEAWEEDFS;
import static org.skep.api.testing.Requirement.SSHD;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Program;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.S3Server;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Backs up an engine volume to S3, SFTP, REST and a directory, loses the volume's host, and restores the volume. */
@Requires({RCLONE, RESTIC, SEAWEEDFS, SSHD})
abstract class VolumeBackupCases extends SharedSwarmCases {

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);
    private final Path home = manager.home();

    VolumeBackupCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @Test
    void restoresServiceAfterItsHostIsLost() throws IOException {
        try (S3Server s3 = S3Server.start(manager)) {
            createService();
            s3.awaitReady();
            createTarget("s3", s3.location() + " --env-secret s3 -o s3.region=local");
            backUpOverSftp();
            backUpToDirectory();
            backUpToAppendOnlyServer();

            Set<String> tasks = swarm.awaitRunning("db", 1);
            String snapshot = swarm.skep(
                            "volume backup data --target s3 --mode stop --before 'echo dumped >/data/dump'")
                    .strip();
            assertThat(swarm.awaitRunning("db", 1)).as("the task was replaced").isNotEqualTo(tasks);
            swarm.skep("task exec db.1 sh -c 'echo later >/data/rows'");

            worker.powerOff();
            swarm.skep("node update --label-add db=1 host1");
            SwarmFixture.eventually(
                    "host2 is down", () -> SwarmFixture.status(manager, worker).equals("Down"));
            assertThat(manager.skep("volume restore -f data").expect(1).err()).contains("host2, which is down");
            SwarmFixture.eventually(
                    "the advice names the backup",
                    () -> swarm.skep("service explain db")
                            .matches(
                                    "(?s).*newest backup \\(from [0-9T:-]+Z\\), run \"volume restore data --to NODE\".*"));
            swarm.skep("volume update data --start-empty");
            swarm.awaitRunning("db", 1, worker);
            SwarmFixture.eventually(
                    "the volume records its node",
                    () -> swarm.skep("volume ls -f name=data --format '{{.Name}} {{.Nodes}}'")
                            .lines()
                            .anyMatch(row -> row.matches("data .*host1.*")));
            swarm.skep("volume backup data --keep-last 1");
            assertThat(manager.skep("volume restore -f data").expect(1).err()).contains(snapshot, "--snapshot");
            swarm.skep("volume restore -f data --to host1 --snapshot " + snapshot);

            swarm.awaitRunning("db", 1, worker);
            assertThat(swarm.skep("task exec db.1 cat /data/rows /data/dump").lines())
                    .containsExactly("first", "dumped");
            assertThat(swarm.skep("task exec db.1 stat -c %u /data /data/rows").lines())
                    .containsExactly("70", "70");
        }
        assertThat(manager.skepd().log()).doesNotContain("hunter2", "s3-secret-key");
    }

    private void createService() {
        swarm.createSecret("password-line", "hunter2\n");
        swarm.createSecret("s3", S3Server.CREDENTIALS);
        swarm.skep("node update --label-add db=1 host2");
        swarm.skep("service create --detach --name db --constraint node.labels.db==1 --stop-signal KILL"
                + " --mount type=volume,source=data,target=/data busybox sleep 90013");
        swarm.awaitRunning("db", 1, manager);
        swarm.skep("task exec db.1 sh -c 'echo first >/data/rows && chown -R 70 /data'");
        SwarmFixture.eventually(
                "the volume records its node",
                () -> swarm.skep("volume inspect data").contains("host2"));
    }

    private void backUpOverSftp() throws IOException {
        Path key = home.resolve("key");
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
                .expectSuccess();
        Path knownHosts = Files.writeString(
                home.resolve("sftp_known_hosts"), manager.address() + " " + Files.readString(home.resolve("key.pub")));
        Path repository = Files.createDirectory(home.resolve("sftp"));
        createTarget(
                "sftp",
                "sftp:%s:%s -o 'sftp.command=ssh -F /dev/null -i %s -o BatchMode=yes -o UserKnownHostsFile=%s %s -s sftp'"
                        .formatted(manager.address(), repository, key, knownHosts, manager.address()));
        Set<String> tasks = swarm.runningTasks("db");
        assertThat(manager.skep("volume backup data --target sftp --mode stop")
                        .expect(1)
                        .err())
                .contains("cannot open the repository");
        assertThat(swarm.runningTasks("db")).as("no task was stopped").isEqualTo(tasks);

        Path config = Files.write(
                home.resolve("sshd_config"),
                List.of(
                        "ListenAddress " + manager.address(),
                        "HostKey " + key,
                        "AuthorizedKeysFile " + key + ".pub",
                        "StrictModes no",
                        "PidFile none",
                        "Subsystem sftp internal-sftp"));
        BackgroundProcess sshd =
                startServer("sshd", "mkdir -p /run/sshd; exec " + Program.pathOf("sshd") + " -D -e -f " + config);
        try (sshd) {
            SwarmFixture.eventually(
                    "the SFTP server is ready",
                    () -> manager.skep("volume snapshots data --target sftp").status() == 0);
            swarm.skep("volume backup data --target sftp");
        }
        assertThat(repository.resolve("data/snapshots")).isNotEmptyDirectory();
    }

    private void backUpToDirectory() throws IOException {
        Path repository = Files.createDirectory(home.resolve("plain"));
        createTarget("plain", repository.toString());
        swarm.skep("volume backup data --target plain");

        String restic = "restic --no-cache --repo " + repository.resolve("data") + " dump latest /_data/rows";
        assertThat(ProcessRunner.run(List.of(restic.split(" ")), new byte[0], Map.of("RESTIC_PASSWORD", "hunter2"))
                        .expectSuccess()
                        .strip())
                .as("restic alone reads the backup")
                .isEqualTo("first");
    }

    private void backUpToAppendOnlyServer() throws IOException {
        Path repository = Files.createDirectory(home.resolve("rest"));
        String address = manager.address() + ":8000";
        swarm.createSecret("rest", "export RESTIC_REST_USERNAME=skep # backups\nRESTIC_REST_PASSWORD='p@ss $/'\n");
        createTarget("rest", "rest:http://" + address + "/ --env-secret rest");
        swarm.skep("secret rm rest");
        BackgroundProcess server = startServer(
                "rclone",
                "exec rclone serve restic --append-only --user skep --pass 'p@ss $/' --addr " + address + " "
                        + repository);
        try (server) {
            SwarmFixture.eventually(
                    "the REST server is ready",
                    () -> manager.skep("volume snapshots data --target rest").status() == 0);
            swarm.skep("volume backup data --target rest");
            swarm.skep("volume backup data --target rest");
        }
        assertThat(repository.resolve("_data/snapshots").toFile().list()).hasSize(2);
    }

    private BackgroundProcess startServer(String name, String script) {
        String logged = "exec >" + home.resolve(name + ".log") + " 2>&1; " + script;
        return BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", logged))));
    }

    private void createTarget(String name, String repositoryAndFlags) {
        swarm.skep(
                "backup-target create " + name + " --password-secret password-line --repository " + repositoryAndFlags);
    }
}
