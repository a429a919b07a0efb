package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.file.DirectoryTree;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.S3Server;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Backs up {@code examples/shop} to S3 while it takes orders, destroys its three hosts, and restores it on new hosts. */
class RebuildIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(5).withEngines();

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SHOP = "https://shop.localhost/";
    private static final String CERTIFICATE =
            "openssl s_client -connect 127.0.0.1:443 -servername shop.localhost </dev/null | openssl x509 -noout -fingerprint";

    private final List<VirtualHost> oldHosts = hosts.all().subList(0, 3);
    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost newManager = hosts.get(4);
    private final VirtualHost newWorker = hosts.get(5);
    private final Path ca = newManager.home().resolve("ca.pem");
    private final String curl = "curl -sSf -m 10 --noproxy '*' --cacert " + ca + " ";

    @Test
    void restoresOrdersAndCertificateOnNewHosts() throws IOException {
        try (S3Server s3 = S3Server.start(newWorker)) {
            SwarmFixture swarm = deployShop();
            swarm.createSecret("password", "hunter2\n");
            swarm.createSecret("s3", S3Server.CREDENTIALS);
            swarm.skep("backup-target create offsite --password-secret password --env-secret s3 --repository "
                    + s3.location());
            s3.awaitReady();
            int ordersBefore = backUpUnderWrites();
            String certificate = shell(manager, CERTIFICATE);
            assertThat(skep(manager, "backup-target verify offsite")).contains("and 1 volume");

            for (VirtualHost host : oldHosts) {
                host.powerOff();
                DirectoryTree.delete(host.state());
                DirectoryTree.delete(host.home().resolve("docker"));
            }
            newManager.skepd().start();
            newWorker.skepd().launch();
            Path password =
                    Files.writeString(newManager.home().resolve("password"), "hunter2\r\n", StandardCharsets.UTF_16);
            Path variables = Files.writeString(
                    newManager.home().resolve("s3.env"), "\uFEFF" + S3Server.CREDENTIALS.replace("\n", "\r\n"));
            assertThat(skep(
                            newManager,
                            "swarm restore -f --repository %s --passphrase-file %s --env-file %s"
                                    .formatted(s3.location(), password, variables)))
                    .contains("volume shop_data", "to node host4", "its services are running");

            newWorker.skepd().awaitReady();
            SwarmFixture.join(newWorker, newManager, "worker");
            for (VirtualHost host : List.of(newManager, newWorker)) {
                assertThat(orders(host)).isGreaterThanOrEqualTo(ordersBefore);
                assertThat(shell(host, CERTIFICATE)).isEqualTo(certificate);
                SwarmFixture.eventually(host + " runs the plug-in", () -> skep(host, "bundle ls")
                        .contains("scratch"));
            }
            assertThat(SwarmFixture.runningTasks(newManager, "tools_idle"))
                    .as("the Compose project of the old manager")
                    .singleElement()
                    .asString()
                    .endsWith("@host4");
            assertThat(skep(newManager, "image ls")).contains("shop").doesNotContain("missing", "unused");
            assertThat(skep(newManager, "node ls --format {{.Hostname}}").lines())
                    .containsExactlyInAnyOrder("host4", "host5");
            assertThat(skep(newManager, "swarm backup --status")).contains("Next run (0 0 29 2 *)");
            assertThat(newManager.skepd().log()).doesNotContain("hunter2", "s3-secret-key");
        }
    }

    private SwarmFixture deployShop() throws IOException {
        Path sources = Distribution.sources();
        String images = "sh " + sources.resolve("itests/src/test/resources/org/skep/itests/cluster/shop-images");
        // The new hosts can get the shop's image only from the backup. PostgreSQL would come from a registry.
        shell(manager, images + " python");
        hosts.all().subList(0, 4).forEach(host -> shell(host, images + " postgres"));
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        SwarmFixture swarm = SwarmFixture.of(oldHosts, List.of());
        swarm.createSecret("shop_db_password", "database-password");
        skep(
                manager,
                "stack deploy --build -c %1$s/compose.yaml -c %1$s/backup.yaml shop"
                        .formatted(sources.resolve("examples/shop")));
        swarm.skep("plugin install " + sources.resolve("examples/plugin/target/org.example.scratch-1.0.0.jar"));
        Path archive = manager.home().resolve("unused.tar");
        shell(manager, "docker tag busybox unused && docker save -o " + archive + " unused");
        swarm.skep("image load " + archive);
        Path project = Files.writeString(
                manager.home().resolve("tools.yaml"),
                "services: {idle: {image: busybox, command: sleep 90034, stop_signal: SIGKILL}}");
        swarm.skep("compose -p tools -f " + project + " up -d");
        Files.writeString(ca, swarm.skep("certificate ca"));
        return swarm;
    }

    /** Returns the number of orders from before the backup. */
    private int backUpUnderWrites() {
        String script = "while sleep 0.1; do " + curl + "--data '' " + SHOP + "order/1 >/dev/null 2>&1; done";
        BackgroundProcess customers =
                BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", script))));
        try (customers) {
            SwarmFixture.eventually("the shop takes orders", () -> orders(manager) >= 10);
            int before = orders(manager);
            assertThat(skep(hosts.get(2), "swarm backup --target offsite --schedule '0 0 29 2 *'"))
                    .contains("Saved backup");
            skep(manager, "backup-target verify offsite --no-schedule");
            return before;
        }
    }

    private int orders(VirtualHost host) {
        return SwarmFixture.awaitValue(host + " serves the shop", () -> Pattern.compile("Honey: (\\d+) ordered")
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
