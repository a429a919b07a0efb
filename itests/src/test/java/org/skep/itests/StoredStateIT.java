package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.RESTIC;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;
import org.skep.git.testing.GitHttpsServer;
import org.skep.git.testing.GitRepository;

/**
 * State directories of earlier versions load completely. A release created each of them as a single-node swarm, with
 * the process runtime and a certificate that is valid until 2036. The archives {@code backups-*} are the directories of
 * backup targets.
 */
class StoredStateIT {

    private static final String RELEASE_0_2 = "release-c0995c9b";
    private static final String RELEASE_0_3 = "release-403930f3";
    private static final String RELEASE_0_4 = "release-f4f3f0af0";
    private static final String RELEASE_0_5 = "release-73188b537";
    private static final String RELEASE_0_6 = "release-7601e55c3";
    private static final String RELEASE_0_7 = "release-40d3e5b97";
    private static final String BACKUP_PASSWORD = "correct horse battery";
    private static final int STORED_GIT_PORT = 19443;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The parent of the bind directories in the states since release 0.6.0. The service {@code ledger} writes to the
     * directory {@code ledger}, which existed before the service. The removed service {@code importer} has written to
     * the directory {@code imports}, which Skep created in release 0.6.0.
     */
    private static final Path STORED_BINDS = Path.of("/tmp/skep-stored-binds");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-1",
                "release-f739695",
                RELEASE_0_2,
                RELEASE_0_3,
                RELEASE_0_4,
                RELEASE_0_5,
                RELEASE_0_6,
                RELEASE_0_7
            })
    void loadsStateOfEarlierVersion(String format) throws IOException {
        boolean hasMounts = List.of(RELEASE_0_6, RELEASE_0_7).contains(format);
        boolean hasPlugin = hasMounts || List.of(RELEASE_0_4, RELEASE_0_5).contains(format);
        if (hasMounts) {
            createBindDirectory("ledger", "first entry");
            createBindDirectory("imports", "first import");
        }
        try (SkepNode node = storedNode(format)) {
            awaitOutput(
                    node,
                    "service ls --filter name=worker --format '{{.Name}} {{.Replicas}} {{.Image}}'",
                    "worker 1/1 busybox:latest");
            assertThat(outputOf(node, "service", "history", "--format", "{{.Change}}", "worker")
                            .lines())
                    .containsExactly("replicas 2 -> 1", "env-add GREETING", "created");
            assertThat(outputOf(node, "service", "inspect", "-f", "{{json .Spec.Labels}}", "worker"))
                    .isEqualTo("{\"tier\":\"back\"}");
            assertThat(outputOf(node, "config", "inspect", "--pretty", "palette"))
                    .contains("colour = red");
            assertThat(outputOf(node, "volume", "ls", "-q"))
                    .isEqualTo(hasMounts ? "data\nnotes\nrecords" : hasPlugin ? "data\nnotes" : "data");
            assertThat(outputOf(node, "network", "ls", "-q", "--filter", "name=lonely"))
                    .isNotEmpty();
            assertThat(outputOf(node, "node", "inspect", "-f", "{{json .Spec.Labels}}", "self"))
                    .isEqualTo("{\"disk\":\"ssd\"}");
            assertThat(outputOf(node, "user", "ls", "--format", "{{.Name}} {{.Role}}"))
                    .contains("alice operator");
            if (format.equals("format-1")) {
                node.skep("logout", "127.0.0.1:5009").expectSuccess();
            } else {
                assertThat(outputOf(node, "secret", "ls", "--format", "{{.Name}}"))
                        .isEqualTo(format.equals(RELEASE_0_3) ? "git-ca\ngit-token\npassword" : "password");
                assertThat(outputOf(node, "stack", "ls", "--format", "{{.Name}}"))
                        .isEqualTo(format.equals(RELEASE_0_3) ? "blog\nshop\nwiki" : hasPlugin ? "shop\nwiki" : "shop");
                assertThat(outputOf(node, "stack", "history", "shop").lines()).hasSize(hasPlugin ? 3 : 2);
            }
            if (format.equals(RELEASE_0_2)) {
                assertPluginResources(node);
                assertVolumeAndBackupSettings(node, "/dev/null/backups");
            } else if (format.equals(RELEASE_0_3)) {
                assertPluginResources(node);
                assertVolumeAndBackupSettings(node, "/mnt/skep-stored/backups");
                assertThat(outputOf(node, "backup status"))
                        .containsPattern("state, images and plug-ins +Unknown +saved 2026-12-29.* does not exist")
                        .containsPattern("volume data +Unknown +saved 2026-12-29");
                assertGitDeploy(node);
                promoteCanary(node);
                rollBackFailedRelease(node);
            } else if (hasPlugin) {
                assertPluginResources(node);
                assertThat(node.stateDir().resolve("volumes/data/_data/rows")).hasContent("first row");
                // The volume's driver is a plug-in that was compiled against that release.
                awaitOutput(node, "task exec notes.1 test -d notes/ && echo mounted", "mounted");
                rollBackFailedRelease(node);
            }
            if (hasMounts) {
                assertVolumeAndBackupSettings(node, "/dev/null/backups");
                awaitOutput(node, "task exec db.1 cat records/rows", "first record");
                awaitOutput(node, "task exec ledger.1 cat ledger/rows", "first entry");
                assertThat(outputOf(node, "volume", "data", "--format", "{{.Source}} {{.Node}}", "ledger"))
                        .isEqualTo(STORED_BINDS.resolve("ledger") + " stored");
                // The directory of the removed service has a record too.
                node.skep(
                                "volume",
                                "update",
                                "--relocate",
                                "wait",
                                STORED_BINDS.resolve("imports").toString())
                        .expectSuccess();
            }
            if (format.equals(RELEASE_0_7)) {
                assertThat(outputOf(node, "plugin ls --all --format '{{.Name}} {{.State}}'")
                                .lines())
                        .contains("git Disabled");
                String settings = "{{.Status.Relocate}} {{.Status.RestoreAfter}} {{.Status.Backups.Policy.MaxPause}}";
                assertThat(outputOf(node, "volume", "inspect", "-f", settings, "records"))
                        .isEqualTo("restore 10m0s 30s");
            }

            node.skep("service", "update", "--quiet", "--update-monitor=100ms", "--env-add", "GREETING=again", "worker")
                    .expectSuccess();
            node.stop();
            node.start();
            assertThat(outputOf(node, "service", "inspect", "-f", "{{.Spec.TaskTemplate.ContainerSpec.Env}}", "worker"))
                    .isEqualTo("[GREETING=again]");
            node.skep("swarm", "leave", "--force").expectSuccess();
        }
    }

    @Test
    @Requires({GIT, OPENSSL})
    void storedGitDeployDeploysNextCommit(@TempDir Path directory) throws Exception {
        GitRepository repository = new GitRepository(directory.resolve("blog"));
        String commit = repository.commit("compose.yaml", """
                services:
                  web: {image: busybox, command: sleep 100000, environment: [RELEASE=2],
                        deploy: {update_config: {monitor: 100ms}}}
                """);
        try (GitHttpsServer server = new GitHttpsServer(repository, directory);
                AutoCloseable forwarder =
                        forward(STORED_GIT_PORT, URI.create(server.url()).getPort());
                SkepNode node = storedNode(RELEASE_0_3)) {
            awaitRelease(node, "blog_web.1", "1");
            node.skep("secret", "update", "git-ca", server.certificate().toString())
                    .expect(0);

            assertThat(node.skep("stack sync blog").expect(0).out()).contains("runs commit " + commit.substring(0, 7));
            awaitRelease(node, "blog_web.1", "2");
        }
    }

    @Test
    @Requires(RESTIC)
    void listsAndRestoresBackupOfWholeSwarm() throws IOException {
        String backups = unpack("backups-403930f3").toString();
        try (SkepNode node = SkepNode.started("restored")) {
            assertThat(node.skepWithInput(BACKUP_PASSWORD, "backup", "ls", "--repository", backups)
                            .expect(0)
                            .out())
                    .contains("96f44bb9");

            restore(node, "--repository '" + backups + "'");

            awaitOutput(node, "volume inspect -f '{{range .Status.Nodes}}{{.State}}{{end}}' data", "current");
            assertVolumeAndBackupSettings(node, backups);
            assertPluginResources(node);
            assertGitDeploy(node);
            // A restore returns services with unfinished updates to the revision of their old tasks.
            awaitRelease(node, "api.1", "1");
            awaitRelease(node, "wiki_web.1", "1");
            rollBackFailedRelease(node);
        }
    }

    /** Release 0.2.0 wrote this backup file and this snapshot. */
    @Test
    @Requires(RESTIC)
    void restoresBackupFileAndSnapshotWithoutSeries() throws IOException {
        Path backups = unpack("backups-c0995c9b");
        try (SkepNode node = SkepNode.started("restored")) {
            restore(node, "'" + backups.resolve("state") + "'");
            node.skep("backup-target", "create", "moved", "--password-secret=password", "--repository=" + backups)
                    .expect(0);

            node.skep("volume restore -f data --target moved --to " + outputOf(node, "node inspect -f {{.ID}} self"))
                    .expect(0);

            assertThat(node.stateDir().resolve("volumes/data/_data/rows")).hasContent("first row");
            assertThat(outputOf(node, "volume snapshots data --target moved --format {{.Series}}"))
                    .isEqualTo("none");
        }
    }

    /** The stored tasks have lost their processes. The service's failure ratio of 1 keeps the update from failing. */
    private static void promoteCanary(SkepNode node) {
        awaitRelease(node, "api.2", "1");
        awaitOutput(node, "service ls --filter name=api --format {{.Replicas}}", "3/2");
        awaitOutput(
                node, "service inspect -f {{.UpdateStatus.Message}} api", "1 canary is running, waiting for promotion");

        node.skep("service promote api").expect(0);

        awaitOutput(node, "service inspect -f {{.UpdateStatus.State}} api", "completed");
        awaitRelease(node, "api.1", "2");
        awaitRelease(node, "api.2", "2");
    }

    private static void rollBackFailedRelease(SkepNode node) {
        assertThat(outputOf(node, "stack history --no-trunc --format '{{.Revision}} {{.Result}}' wiki"))
                .matches("2 Failed: wiki_web: update paused .* cannot run 'missing-program'.*\n1 Succeeded");

        node.skep("stack rollback wiki").expect(0);

        awaitRelease(node, "wiki_web.1", "1");
    }

    private static void assertGitDeploy(SkepNode node) {
        assertThat(outputOf(node, "stack ls --format '{{.Name}} {{.Repository}} {{.Commit}} {{.User}}'")
                        .lines())
                .contains("blog https://127.0.0.1:" + STORED_GIT_PORT + "/shop.git#main b3a31c6 local");
        assertThat(outputOf(node, "stack history --format '{{.Commit}} {{.Result}}' blog"))
                .matches("b3a31c6\\w* Succeeded");
    }

    private static void assertPluginResources(SkepNode node) {
        assertThat(outputOf(node, "notifier", "ls", "--format", "{{.Name}} {{.Type}}"))
                .isEqualTo("ops webhook");
        assertThat(outputOf(node, "service", "inspect", "-f", "{{json .Spec.Labels}}", "report"))
                .contains("\"skep.schedule\":\"0 3 * * *\"");
        assertThat(outputOf(node, "service", "runs", "--format", "{{.Run}} {{.State}}", "report")
                        .lines())
                .contains("1 Succeeded");
        assertThat(outputOf(node, "route", "ls", "--format", "{{.Route}} {{.Service}} {{.Target}} {{.TLS}}"))
                .isEqualTo("shop.localhost site 8000 internal");
        // No node has this label, so the test starts no proxy.
        assertThat(outputOf(node, "plugin", "set", "ingress")).containsPattern("node-label +proxy=true");
    }

    private static void assertVolumeAndBackupSettings(SkepNode node, String repository) {
        assertThat(outputOf(node, "backup-target", "ls", "--format", "{{.Name}} {{.Repository}}"))
                .isEqualTo("offsite " + repository);
        assertThat(outputOf(node, "volume", "inspect", "-f", "{{json .Status.Backups.Policy}}", "data"))
                .contains("\"Target\":\"offsite\"", "\"Schedule\":\"0 3 1 1 *\"", "\"Mode\":\"stop\"", "\"Daily\":7");
        assertThat(outputOf(
                        node,
                        "volume",
                        "inspect",
                        "-f",
                        "{{range .Status.Nodes}}{{.NodeID}} {{.State}}{{end}}",
                        "data"))
                .isEqualTo(outputOf(node, "node", "ls", "-q") + " current");
        assertThat(node.stateDir().resolve("volumes/data/_data/rows")).hasContent("first row");
    }

    /** The stored state has the absolute path, so all runs on a machine share the directory, and no run deletes it. */
    private static void createBindDirectory(String name, String row) throws IOException {
        Path rows = Files.createDirectories(STORED_BINDS.resolve(name)).resolve("rows");
        if (!Files.exists(rows)) {
            Files.writeString(rows, row + "\n", StandardOpenOption.CREATE_NEW);
        }
    }

    private static SkepNode storedNode(String name) throws IOException {
        SkepNode node = new SkepNode(unpack(name), "--hostname", "stored");
        node.start();
        return node;
    }

    private static Path unpack(String name) throws IOException {
        Path directory =
                Files.createDirectory(Distribution.workDirectory("stored").resolve("state"));
        try (InputStream archive = StoredStateIT.class.getResourceAsStream("state/" + name + ".tar.gz")) {
            ProcessRunner.run(List.of("tar", "-xzf", "-", "-C", directory.toString()), archive.readAllBytes(), Map.of())
                    .expectSuccess();
        }
        return directory;
    }

    private static void restore(SkepNode node, String arguments) {
        String address = "127.0.0.1:" + FreePort.next();
        String command = "swarm restore -f --listen-addr " + address + " --advertise-addr " + address + " " + arguments;
        node.skepWithInput(BACKUP_PASSWORD, command).expect(0);
    }

    /** Forwards TCP connections between two loopback ports. */
    private static AutoCloseable forward(int port, int targetPort) throws IOException {
        ServerSocket listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        ExecutorService threads = Executors.newCachedThreadPool();
        threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(listener.getInetAddress(), targetPort);
                threads.submit(() -> copy(client, server));
                threads.submit(() -> copy(server, client));
            }
        });
        return () -> {
            listener.close();
            threads.shutdown();
        };
    }

    private static long copy(Socket from, Socket to) throws IOException {
        try (to) {
            return from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    private static void awaitRelease(SkepNode node, String task, String release) {
        awaitOutput(node, "task exec " + task + " printenv RELEASE", release);
    }

    private static void awaitOutput(SkepNode node, String command, String expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(outputOf(node, command)).isEqualTo(expected));
    }

    private static String outputOf(SkepNode node, String... arguments) {
        return node.skep(arguments).expectSuccess().strip();
    }
}
