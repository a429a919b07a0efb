package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.file.DirectoryTree;
import org.skep.itests.Distribution;
import org.skep.itests.FaultyPlugin;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Disables every optional plug-in, and checks that the core works without them. The tests share one swarm. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class DisabledPluginsIT {

    private static final String CREATE =
            "service create -q --no-resolve-image --update-monitor 100ms --stop-signal KILL --name ";
    private static final String CREATE_JOB =
            "service create -q --no-resolve-image --name nightly --schedule '0 0 1 1 *' busybox true";
    private static final String SCRATCH = "org.example.scratch";
    private static final Path SCRATCH_JAR =
            Distribution.sources().resolve("examples/plugin/target/" + SCRATCH + "-1.0.0.jar");

    private static final List<String> PLUGIN_THREADS =
            List.of("api docker.sock", "dashboard", "skep-history", "skep-ingress");

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    private static SwarmFixture swarm;
    private static List<String> optional;

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost lateJoiner = hosts.get(2);
    private final VirtualHost spare = hosts.get(3);

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        swarm = SwarmFixture.of(List.of(hosts.get(1)), List.of());
        optional = names(hosts.get(1), "Enabled");
    }

    @Test
    @Order(1)
    void pluginThatIsInUseStaysEnabled() {
        assertThat(optional).contains("git", "jobs", "dashboard", "nfs", "images", "ingress", "volumes");
        assertThat(swarm.skep("plugin ls -q")).isEmpty();
        swarm.skep(CREATE_JOB);
        swarm.skep("volume create --opt type=nfs --opt o=addr=127.0.0.1 --opt device=:/export shared");
        swarm.skep("notifier create --type webhook --url http://127.0.0.1:1/ hook");
        swarm.skep("alert silence --for 1h node-down/host9");

        assertFails("plugin disable git jobs", "cannot disable plugin jobs: it is used by service nightly");
        assertFails("plugin disable nfs", "used by volume shared");
        assertFails("plugin disable alerts", "used by notifier hook");
        assertFails("plugin disable volumes", "used by plugin backups");
        swarm.skep("plugin install --name scratch " + SCRATCH_JAR);
        swarm.skep("bundle stop " + SCRATCH);
        assertFails("plugin disable scratch", "its users are unknown");
        swarm.skep("bundle start " + SCRATCH);
        assertThat(manager.skep("plugin enable git").err())
                .contains("nothing has changed", "bundle start org.skep.git");
        assertThat(swarm.skep("plugin inspect -f {{.UsedBy}} jobs")).contains("service nightly");
        swarm.skep("plugin disable dashboard");
        swarm.skep("overview");
        assertFails("plugin set ingress dashboard=swarm.test", "plugin enable dashboard");
        assertFails(
                "stack deploy --git https://127.0.0.1:1/shop.git --git-webhook-secret hook shop",
                "plugin enable dashboard");
        assertFails("plugin disable docker-api", "used by plugin metrics");
        swarm.skep("plugin enable dashboard");
        assertFails("plugin disable overlay", "part of the core");
        assertFails("plugin disable shell", "the shell and the core are not plugins");
        assertThat(SwarmFixture.table(manager, "plugin ls --all", "Name", "State", "UsedBy"))
                .contains(
                        List.of("jobs", "Enabled", "service nightly"),
                        List.of("overlay", "Required", "network ingress"));
        assertThat(names(manager, "Disabled")).isEmpty();

        swarm.skep("service rm nightly");
        swarm.skep("volume rm -f shared");
        swarm.skep("notifier rm hook");
    }

    @Test
    @Order(2)
    void disabledPluginsHaveNoThreadsOrPortsAndNameTheCommandThatEnablesThem() throws IOException {
        assertThat(manager.state().resolve("docker.sock")).exists();
        swarm.skep("ui");
        assertThat(threads(manager)).containsAll(PLUGIN_THREADS);

        swarm.skep(CREATE + "talker busybox sleep 9999");
        swarm.skep("plugin disable logs events");
        String docker = "docker -H unix://" + manager.state().resolve("docker.sock");
        for (String command : List.of(" service logs talker", " events --until 0s")) {
            assertThat(manager.run("sh", "-c", docker + command).expect(1).err())
                    .contains("plugin enable");
        }
        swarm.skep("service rm talker");

        swarm.skep("plugin disable scratch " + String.join(" ", optional));

        assertStopped(manager);
        eventually("the threads have ended", () -> Collections.disjoint(threads(manager), PLUGIN_THREADS));
        assertThat(swarm.skep("plugin ps scratch")).contains("Disabled");
        assertThat(swarm.skep("bundle diag")).doesNotContain("is stopped", "failed");
        String job = composeFile("job", "x-skep: {schedule: '0 0 * * *'}");
        Map<String, String> uses = Map.ofEntries(
                Map.entry("alert ls", "alerts"),
                Map.entry("scratch tasks work", "scratch"),
                Map.entry("image ls", "images"),
                Map.entry(CREATE + "web skep.internal/app:1", "images"),
                Map.entry("plugin set ingress", "ingress"),
                Map.entry("events --until 0s", "events"),
                Map.entry("bundle start org.skep.git", "git"),
                Map.entry("plugin set ingress http-port=81", "ingress"),
                Map.entry("stack deploy --git file:///none shop", "git"),
                Map.entry("stack deploy --build -c " + job + " shop", "builds"),
                Map.entry("stack deploy --resolve-image never -c " + job + " shop", "jobs"),
                Map.entry(CREATE + "web --route web.example.com,port=80 busybox true", "ingress"),
                Map.entry(CREATE + "web --label skep.update.canary=1 busybox true", "releases"),
                Map.entry(CREATE + "web --mount src=work,dst=/w,volume-driver=scratch busybox true", "scratch"),
                Map.entry("plugin enable backups", "images volumes backups"));
        assertThat(uses).allSatisfy((command, plugin) -> assertFails(command, "plugin enable " + plugin));
        assertFails("volume create -d nfs -o server=127.0.0.1 -o path=/export shared", "plugin enable");
    }

    @Test
    @Order(3)
    void coreWorksWithoutOptionalPlugins() throws IOException {
        Path backups = Files.createDirectory(lateJoiner.home().resolve("backups"));
        Path passphrase = Files.writeString(lateJoiner.home().resolve("key"), "correct horse battery");
        lateJoiner
                .skepd()
                .options(
                        "--runtime",
                        "docker",
                        "--backup-dir",
                        backups.toString(),
                        "--backup-passphrase-file",
                        passphrase.toString());
        lateJoiner.skepd().start();
        swarm.joinWorker(lateJoiner);
        eventually(
                "the new node has applied the setting",
                () -> swarm.skep("plugin ps scratch").matches("(?s).*host2 +Disabled.*"));
        assertStopped(lateJoiner);

        swarm.skep("network create -d overlay back");
        swarm.skep(
                CREATE
                        + "db --network back --constraint node.hostname==host2 --mount src=data,dst=/d busybox sh -c 'echo rows >/d/index.html; exec httpd -f -h /d'");
        swarm.skep(CREATE + "app --network back --constraint node.hostname==host1 busybox sleep 9999");
        eventually(
                "the overlay network works",
                () -> manager.skep("task exec app.1 timeout 5 wget -qO- http://db/")
                        .out()
                        .contains("rows"));

        swarm.skep(
                "stack deploy --wait --resolve-image never -c " + composeFile("shop", "command: sleep 9999") + " shop");
        swarm.awaitRunning("shop_web", 1);

        swarm.skep("node promote host2");
        eventually(
                "the node is a manager",
                () -> SwarmFixture.managerStatus(manager, lateJoiner).equals("Reachable"));
        eventually(
                "the new manager serves commands",
                () -> lateJoiner.skep("node ls").status() == 0);
        assertStopped(lateJoiner);

        Path batch = Files.writeString(manager.home().resolve("batch"), """
                plugin install --name faulty %s
                %sstore --mount src=kept,dst=/k,volume-driver=faulty busybox sleep 9999
                service rm app shop_web
                """.formatted(
                        new FaultyPlugin(manager.home()).jar(1, "none"), CREATE));
        swarm.skep("source " + batch);
        swarm.awaitRunning("store", 1);
        assertFails("plugin disable faulty", "used by service store, volume kept");

        swarm.skep("service update -q --constraint-rm node.hostname==host2 db");
        assertFails("node drain --wait --timeout 60s host2", "plugin enable volumes");
        swarm.skep("node update --availability active host2");
        swarm.skep("service rm db store");
        eventually(
                "the new manager writes its backup file", () -> backups.toFile().list().length > 0);
    }

    /** An upgrade also empties the framework's cache. */
    @Test
    @Order(4)
    void settingOutlastsARestartAndARestore() throws IOException {
        swarm.skep("node demote host2");
        String backup = spare.home().resolve("backup") + " --passphrase-file "
                + Files.writeString(spare.home().resolve("key"), "correct horse battery");
        swarm.skep("swarm backup " + backup);
        spare.skepd().launch();
        lateJoiner.skepd().kill();
        DirectoryTree.delete(lateJoiner.state().resolve("cache"));
        manager.powerOff();

        lateJoiner.skepd().start();
        assertStopped(lateJoiner);
        lateJoiner.powerOff();

        spare.skepd().awaitReady();
        spare.skep("swarm restore -f " + backup).expectSuccess();
        assertThat(names(spare, "Disabled")).containsAll(optional);
        // A backup file does not contain the jars of installed plug-ins.
        spare.skep("plugin rm scratch faulty").expectSuccess();
        eventually("the restored manager has applied the setting", () -> countStopped(spare) == optional.size());

        spare.skep("plugin enable " + String.join(" ", optional)).expectSuccess();
        assertThat(countStopped(spare)).isZero();
        assertThat(spare.skep("alert silences").expectSuccess()).contains("node-down/host9");
        spare.skep(CREATE_JOB).expectSuccess();
    }

    private static List<String> names(VirtualHost host, String state) {
        return SwarmFixture.table(host, "plugin ls --all", "Name", "State").stream()
                .filter(row -> row.get(1).equals(state))
                .map(row -> row.get(0))
                .toList();
    }

    private static long countStopped(VirtualHost host) {
        return host.skep("bundle ls --format '{{.State}}'").lines().stream()
                .filter(state -> !state.equals("active"))
                .count();
    }

    private static void assertStopped(VirtualHost host) {
        assertThat(countStopped(host)).as("stopped bundles of %s", host).isEqualTo(optional.size() + 1);
        assertThat(host.state().resolve("docker.sock")).doesNotExist();
        assertThat(host.run("ss", "-Hltnp").lines())
                .as("listening ports of %s", host)
                .filteredOn(line -> line.contains("\"java\""))
                .isNotEmpty()
                .allMatch(line -> line.matches(".*:(8022|2377|2378|2353) .*"));
    }

    private static List<String> threads(VirtualHost host) {
        return host.run("ps", "-eLo", "comm=").lines();
    }

    private String composeFile(String name, String key) throws IOException {
        return Files.writeString(manager.home().resolve(name + ".yml"), """
                        services:
                          web:
                            image: busybox
                            stop_signal: SIGKILL
                            %s
                        """.formatted(key))
                .toString();
    }

    private void assertFails(String command, String message) {
        assertThat(manager.skep(command).expect(1).err()).as(command).contains(message);
    }
}
