package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.skep.itests.BundleManifests;
import org.skep.itests.Distribution;
import org.skep.itests.FaultyPlugin;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests the example plug-in on every node of a swarm. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SwarmPluginCases extends SharedSwarmCases {

    private static final String BUNDLE = "org.example.scratch";
    private static final Path JAR = Distribution.sources().resolve("examples/plugin/target/" + BUNDLE + "-1.0.0.jar");

    private final VirtualHost lateJoiner = hosts.get(4);

    SwarmPluginCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void removePlugin() {
        SwarmFixture.eventually(
                "the volume is unused",
                () -> swarm.anyManager().skep("volume rm -f data").status() == 0);
        swarm.skep("plugin rm faulty");
    }

    @Test
    @Order(1)
    void everyNodeRunsTheSwarmsPluginVersion() {
        assertRejected("plugin install /etc/hostname", "/etc/hostname is not a bundle");
        assertThat(swarm.skep("plugin install --name scratch " + JAR)).contains("scratch 1.0.0 runs on 3 of 3 nodes");
        assertRejected("plugin install " + JAR, "plugin scratch already provides the bundle " + BUNDLE);
        SwarmFixture.eventually(
                "every manager has the file", () -> swarm.managers().stream().allMatch(host -> countFiles(host) == 1));

        swarm.skep("service create -d --name user --mode global"
                + " --mount type=volume,source=work,target=/work,volume-driver=scratch any sleep 90011");
        swarm.awaitRunning("user", 3);

        // A node joins later, and already has a locally installed bundle with the same name.
        lateJoiner.skep("bundle install " + JAR).expectSuccess();
        swarm.joinWorker(lateJoiner);
        SwarmFixture.eventually(
                "the conflicting bundle is reported",
                () -> nodeStatuses().stream()
                        .anyMatch(place ->
                                place.startsWith("host4 Failed " + BUNDLE + " is already installed on this node")));
        lateJoiner.skep("bundle uninstall " + BUNDLE).expectSuccess();
        awaitActiveOnAllNodes();
        Set<String> tasks = swarm.awaitRunning("user", 4);
        assertThat(lateJoiner.skep("bundle uninstall " + BUNDLE).expect(1).err())
                .contains("is a swarm plug-in");

        assertThat(swarm.skep("plugin update scratch " + nextVersionJar()))
                .contains("scratch 1.1.0 runs on 4 of 4 nodes");
        assertThat(version(lateJoiner)).isEqualTo("1.1.0");
        assertThat(swarm.runningTasks("user")).as("no task was replaced").isEqualTo(tasks);
        lateJoiner.skepd().kill();
        lateJoiner.skepd().start();
        swarm.awaitHealthy();
        awaitActiveOnAllNodes();
        assertThat(version(lateJoiner)).isEqualTo("1.1.0");

        // On a busy machine the restart can take so long that the node's task is replaced.
        tasks = swarm.awaitRunning("user", 4);
        swarm.skep("plugin rm scratch");
        SwarmFixture.eventually(
                "the plug-in is removed from all nodes",
                () -> hosts.all().stream().allMatch(host -> version(host).isEmpty() && countFiles(host) == 0));
        assertThat(swarm.runningTasks("user")).as("no task was replaced").isEqualTo(tasks);
        swarm.skep("service rm user");
    }

    /** Needs the worker that the first test joins. */
    @Test
    @Order(2)
    void failureOnOneNodeRollsBackAllNodesAndTasksStayWithLocalData() {
        FaultyPlugin plugin = new FaultyPlugin(lateJoiner.home());
        swarm.skep("plugin install --name faulty " + plugin.jar(1, "none"));

        Result update = swarm.anyManager().skep("plugin update faulty " + plugin.jar(2, "throws on host4"));

        assertThat(update.expect(1).err())
                .contains("rolled back: host4: ", "no licence file", "faulty 1.0.0 runs on 4 of 4 nodes");

        swarm.skep(
                "service create -d --name db --constraint node.hostname==host4 --update-monitor 100ms --mount type=volume,source=data,target=/data,volume-driver=faulty any sleep 90012");
        swarm.awaitRunning("db", 1);
        SwarmFixture.eventually(
                "the data is recorded", () -> swarm.skep("volume ls").contains("host4"));
        swarm.skep("service update --constraint-rm node.hostname==host4 db");
        swarm.skep("node drain --wait host4");
        SwarmFixture.eventually(
                "the task waits",
                () -> swarm.skep("service ps --no-trunc db")
                        .contains("the data of volume data is on node host4, which is drained"));
        assertRejected("volume move data --to host1", "does not manage the data");

        swarm.skep("volume update data --start-empty");
        swarm.awaitRunning("db", 1);
        SwarmFixture.eventually(
                "the new data is recorded",
                () -> swarm.skep("volume ls").matches("(?s).* host[123] .*outdated data on host4.*"));
        swarm.skep("node update --availability active host4");
        swarm.skep("volume update data --use-node host4");
        SwarmFixture.eventually(
                "the task returns to its data",
                () -> swarm.skep("service ps --filter desired-state=running db")
                        .matches("(?s).* host4 +Running +Running .*"));
        swarm.skep("service rm db");
    }

    private void assertRejected(String line, String reason) {
        Result result = swarm.anyManager().skep(line);
        assertThat(result.status()).as(line).isEqualTo(1);
        assertThat(result.err()).contains(reason);
        assertThat(result.err().lines()).hasSize(1);
    }

    private void awaitActiveOnAllNodes() {
        SwarmFixture.eventually(
                "the plug-in runs on all nodes",
                () -> nodeStatuses().stream().allMatch(place -> place.matches("host\\d Running ")));
    }

    private List<String> nodeStatuses() {
        return SwarmFixture.table(swarm.anyManager(), "plugin ps scratch", "Node", "CurrentState", "Error").stream()
                .map(row -> String.join(" ", row))
                .toList();
    }

    private static String version(VirtualHost host) {
        return SwarmFixture.table(host, "bundle ls", "Name", "Version").stream()
                .filter(row -> row.get(0).equals(BUNDLE))
                .map(row -> row.get(1))
                .findFirst()
                .orElse("");
    }

    private static long countFiles(VirtualHost host) {
        Path directory = host.state().resolve("files");
        try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.of()) {
            return files.count();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Creates a copy of the plug-in with a different version. */
    private Path nextVersionJar() {
        Path next = lateJoiner.home().resolve("next.jar");
        BundleManifests.copyWithHeader(JAR, "Bundle-Version", "1.1.0", next);
        return next;
    }
}
