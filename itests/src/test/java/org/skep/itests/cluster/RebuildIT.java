package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.BUILDX;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.PSYCOPG;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.SEAWEEDFS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.file.DirectoryTree;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.S3Server;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Backs up {@code examples/shop} to S3 while it takes orders, destroys its three hosts, and restores it on new hosts.
 * The backup also has a failed update, and a volume that is named after its host.
 */
@Requires({BUILDX, HAPROXY, OPENSSL, RESTIC, SEAWEEDFS, POSTGRESQL, PSYCOPG})
class RebuildIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(5).withEngines();

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SHOP = "https://shop.localhost/";
    private static final String CERTIFICATE =
            "openssl s_client -connect 127.0.0.1:443 -servername shop.localhost </dev/null | openssl x509 -noout -fingerprint";

    private static final String SHORT_MONITORING = """
            services:
              web: {deploy: {update_config: {monitor: 100ms}}}
              db: {deploy: {update_config: {monitor: 100ms}}}
            """;

    private static final String APP = """
            services:
              crash:
                image: busybox
                command: %s
                stop_signal: SIGKILL
                network_mode: none
                environment: {VERSION: %s}
                deploy: {update_config: {order: start-first, monitor: 2s}}
            """;

    /** Runs on the first manager of each swarm, and records the host on which its volume was first used. */
    private static final String AGENT = "service create -d --name agent --mode global --no-resolve-image"
            + " --constraint node.role==manager --constraint 'node.hostname!=host2' --constraint 'node.hostname!=host3'"
            + " --mount 'src=logs-{{.Node.Hostname}},dst=/d' -e 'NODE={{.Node.Hostname}}' --stop-signal KILL"
            + " busybox sh -c 'test -s /d/origin || echo $NODE >/d/origin; exec sleep 90032'";

    private final List<VirtualHost> oldHosts = hosts.all().subList(0, 3);
    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost newManager = hosts.get(4);
    private final VirtualHost newWorker = hosts.get(5);
    private final Path ca = newManager.home().resolve("ca.pem");
    private final String curl = "curl -sSf -m 10 --noproxy '*' --cacert " + ca + " ";

    @Test
    void restoresOrdersAndCertificateOnNewHosts() throws IOException {
        try (S3Server s3 = S3Server.start(newWorker)) {
            SwarmFixture swarm = startSwarm();
            swarm.skep(AGENT);
            deployApp("sleep 90033", "v1");
            deployShop(swarm);
            awaitAppRelease(manager, "Succeeded");
            deployApp("/missing", "v2");
            awaitAppRelease(manager, "Failed");
            swarm.awaitRunning("agent", 1);
            swarm.createSecret("password", "hunter2\n");
            swarm.createSecret("s3", S3Server.CREDENTIALS);
            swarm.skep("backup-target create offsite --password-secret password --env-secret s3 --repository "
                    + s3.location());
            s3.awaitReady();
            int ordersBefore = backUpUnderWrites();
            String certificate = shell(manager, CERTIFICATE);
            assertThat(skep(manager, "backup-target verify offsite")).contains("and 2 volumes");

            for (VirtualHost host : oldHosts) {
                host.powerOff();
                DirectoryTree.delete(host.state());
                DirectoryTree.delete(host.home().resolve("docker"));
            }
            newWorker.skepd().launch();
            newManager.skepd().start();
            Path password =
                    Files.writeString(newManager.home().resolve("password"), "hunter2\r\n", StandardCharsets.UTF_16);
            Path variables = Files.writeString(
                    newManager.home().resolve("s3.env"), "\uFEFF" + S3Server.CREDENTIALS.replace("\n", "\r\n"));
            String command = "swarm restore -f --repository %s --passphrase-file %s --env-file %s"
                    .formatted(s3.location(), password, variables);
            assertThat(skep(newManager, command + " --dry-run --nodes 2")).contains("when 2 nodes are ready");
            CompletableFuture<String> restore = CompletableFuture.supplyAsync(() -> skep(newManager, command));
            renameAgentVolume(restore);
            assertThat(restore.join())
                    .contains("volume shop_data", "to node host4", "its services are running")
                    .contains("service app_crash: rolled back, because its update had not finished");
            assertThat(execInTasks("agent", "cat /d/origin")).containsExactly("host1");
            assertThat(execInTasks("app_crash", "sh -c 'echo $VERSION'")).containsExactly("v1");
            assertThat(firstRow(newManager, "service history --no-trunc app_crash", "Change"))
                    .startsWith("rolled back to 1");
            awaitAppRelease(newManager, "Failed");

            newWorker.skepd().awaitReady();
            SwarmFixture.join(newWorker, newManager, "worker");
            for (VirtualHost host : List.of(newManager, newWorker)) {
                assertThat(orders(host)).isGreaterThanOrEqualTo(ordersBefore);
                assertThat(shell(host, CERTIFICATE)).isEqualTo(certificate);
                SwarmFixture.eventually(
                        host + " runs the plug-in",
                        () -> skep(host, "bundle ls").contains("scratch"));
            }
            assertThat(SwarmFixture.runningTasks(newManager, "tools_idle"))
                    .as("the Compose project of the old manager")
                    .singleElement()
                    .asString()
                    .endsWith("@host4");
            assertThat(skep(newManager, "image ls")).contains("shop").doesNotContain("missing", "unused");
            assertThat(skep(newManager, "node ls --format {{.Hostname}}").lines())
                    .containsExactlyInAnyOrder("host4", "host5");
            assertThat(skep(newManager, "backup status")).contains("Next run (0 0 29 2 *)");
            assertThat(newManager.skepd().log()).doesNotContain("hunter2", "s3-secret-key");
        }
    }

    private SwarmFixture startSwarm() {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        oldHosts.forEach(host -> host.skepd().launch());
        String images =
                "sh " + Distribution.sources().resolve("itests/src/test/resources/org/skep/itests/cluster/shop-images");
        // The new hosts can get the shop's image only from the backup. PostgreSQL would come from a registry.
        shell(manager, images + " python");
        hosts.all().subList(0, 4).parallelStream().forEach(host -> shell(host, images + " postgres"));
        return SwarmFixture.of(oldHosts, List.of());
    }

    private void deployShop(SwarmFixture swarm) throws IOException {
        Path sources = Distribution.sources();
        Path override = Files.writeString(manager.home().resolve("monitoring.yaml"), SHORT_MONITORING);
        swarm.createSecret("shop_db_password", "database-password");
        swarm.createSecret("shop_db_login", "shop:database-password");
        skep(
                manager,
                "stack deploy --build -c %1$s/compose.yaml -c %1$s/backup.yaml -c %2$s shop"
                        .formatted(sources.resolve("examples/shop"), override));
        swarm.skep("plugin install " + sources.resolve("examples/plugin/target/org.example.scratch-1.0.0.jar"));
        Path archive = manager.home().resolve("unused.tar");
        shell(manager, "docker tag busybox unused && docker save -o " + archive + " unused");
        swarm.skep("image load " + archive);
        Path project = Files.writeString(
                manager.home().resolve("tools.yaml"),
                "services: {idle: {image: busybox, command: sleep 90034, stop_signal: SIGKILL}}");
        swarm.skep("compose -p tools -f " + project + " up -d");
        Files.writeString(ca, swarm.skep("certificate ca"));
    }

    private void deployApp(String command, String version) {
        manager.skepd()
                .shell()
                .run("stack deploy --detach --resolve-image never app -", APP.formatted(command, version), TIMEOUT)
                .expectSuccess();
    }

    private static void awaitAppRelease(VirtualHost host, String result) {
        SwarmFixture.eventually(
                "the release has the result " + result,
                () -> firstRow(host, "stack history app", "Result").startsWith(result));
    }

    /** No new host has the name of the agent's volume, so the restore waits for these commands. */
    private void renameAgentVolume(CompletableFuture<String> restore) {
        SwarmFixture.awaitValue(
                "the task names the remedy",
                TIMEOUT,
                () -> Optional.of(newManager.skep("service ps --no-trunc agent").out())
                        .filter(tasks -> restore.isDone() || tasks.contains("volume restore NEW --from logs-host1")));
        assertThat(restore).isNotDone();
        skep(newManager, "volume create logs-host4");
        skep(newManager, "volume restore -f logs-host4 --from logs-host1 --target offsite --to host4");
        skep(newManager, "volume update logs-host1 --start-empty");
    }

    private List<String> execInTasks(String service, String command) {
        return SwarmFixture.runningTasks(newManager, service).stream()
                .map(task -> skep(newManager, "task exec " + task.replaceFirst("@.*", "") + " " + command)
                        .strip())
                .toList();
    }

    private static String firstRow(VirtualHost host, String command, String column) {
        return SwarmFixture.table(host, command, column).get(0).get(0);
    }

    /** Returns the number of orders from before the backup. */
    private int backUpUnderWrites() {
        String script = "while sleep 0.1; do " + curl + "--data '' " + SHOP + "order/1 >/dev/null 2>&1; done";
        BackgroundProcess customers =
                BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", script))));
        try (customers) {
            SwarmFixture.eventually("the shop takes orders", () -> orders(manager) >= 10);
            int before = orders(manager);
            skep(manager, "backup schedule --target offsite '0 0 29 2 *'");
            assertThat(skep(hosts.get(2), "swarm backup --target offsite")).contains("Saved backup");
            skep(manager, "backup unschedule --verify --target offsite");
            return before;
        }
    }

    private int orders(VirtualHost host) {
        return SwarmFixture.awaitValue(
                        host + " serves the shop",
                        () -> Pattern.compile("Honey: (\\d+) ordered")
                                .matcher(shell(host, curl + SHOP))
                                .results()
                                .map(match -> Integer.valueOf(match.group(1)))
                                .findFirst())
                .orElseThrow();
    }

    private static String skep(VirtualHost host, String line) {
        return host.skepd().shell().run(line, "", TIMEOUT).expectSuccess();
    }

    private static String shell(VirtualHost host, String script) {
        return host.run(new byte[0], TIMEOUT, List.of("sh", "-ec", script)).expectSuccess();
    }
}
