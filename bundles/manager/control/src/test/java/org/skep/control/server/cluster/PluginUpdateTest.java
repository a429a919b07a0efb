package org.skep.control.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginUpdateStatus;
import org.skep.protocol.plugin.PluginUpdateStatus.State;
import org.skep.protocol.plugin.PluginVersion;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.store.testing.ManualLoops;

/** Tests the leader's part of a plug-in's update. The digest of a jar is its version. */
class PluginUpdateTest {

    private static final String LEADER = ManagerFixture.NODE_ID;
    private static final List<String> NODES = List.of("a", "b", LEADER);

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ManualLoops loops = new ManualLoops();
    private final PluginOperations plugins = new PluginOperations(manager.access, loops.clock());
    private final PluginUpdateController controller = new PluginUpdateController(manager.store, loops);

    @BeforeEach
    void install() {
        manager.store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("cluster")
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        NODES.forEach(id -> manager.givenNode(id, "host-" + id.charAt(0)));
        controller.start();
        plugins.create(PluginVersions.with(
                SwarmPlugin.newBuilder().setName("p").setBundle("p").build(), version("1")));
        NODES.forEach(id -> report(id, "1", ""));
    }

    @AfterEach
    void stop() {
        controller.close();
    }

    private static PluginVersion version(String number) {
        return PluginVersion.newBuilder()
                .setVersion(number)
                .setFile(FileReference.newBuilder().setDigest(number))
                .build();
    }

    private SwarmPlugin plugin() {
        return manager.store.view().cluster().orElseThrow().getPlugins(0);
    }

    private void update(String number) {
        plugins.update(PluginVersions.with(PluginVersions.withoutHistory(plugin()), version(number)));
        loops.settle();
    }

    private void change(String id, UnaryOperator<Node.Builder> change) {
        manager.store.write(tx -> tx.update(
                change.apply(tx.nodes().get(id).orElseThrow().toBuilder()).build()));
        loops.settle();
    }

    private void report(String id, String version, String problem) {
        report(id, HostPlugin.newBuilder().setDigest(version).setProblem(problem));
    }

    private void report(String id, HostPlugin.Builder report) {
        change(
                id,
                node -> node.setDescription(node.getDescription().toBuilder()
                        .setFeatureLevel(FeatureLevel.KNOWN)
                        .clearPlugins()
                        .addPlugins(report.setId(plugin().getId()))));
    }

    private void goDown(String id) {
        change(id, node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
    }

    /** Returns the versions that the nodes a and b and the leader must run. */
    private List<String> assigned() {
        return NODES.stream()
                .map(id -> PluginVersions.assignedTo(plugin(), id).getVersion())
                .toList();
    }

    private void assertRolledBack(String cause) {
        assertThat(plugin().getUpdate().getState()).isEqualTo(State.ROLLED_BACK);
        assertThat(plugin().getUpdate().getError()).isEqualTo(cause);
        assertThat(assigned()).containsOnly("1");
        assertThat(PluginVersions.retained(plugin())).containsExactly(version("1"));
    }

    @Test
    void triesTheLeaderBeforeTheOtherNodesAndKeepsThePreviousJar() {
        update("2");
        assertThat(assigned()).containsExactly("1", "1", "2");
        assertThat(PluginVersions.retained(plugin())).containsExactly(version("1"), version("2"));

        report(LEADER, "2", "");
        assertThat(assigned()).containsOnly("2");
        report("a", "2", "");
        assertThat(plugin().getVersion()).isEqualTo("1");
        report("b", "2", "");

        assertThat(plugin().getUpdate().getState()).isEqualTo(State.COMPLETED);
        assertThat(PluginVersions.retained(plugin())).containsExactly(version("2"), version("1"));
    }

    @Test
    void triesTheNodeThatActivatesTheMostComponents() {
        report("a", "1", "broken");
        report(LEADER, HostPlugin.newBuilder().setDigest("1").setWaitingComponents(1));

        update("2");

        assertThat(assigned()).containsExactly("1", "2", "1");
    }

    @Test
    void failedTrialChangesNoOtherNode() {
        update("2");
        report(LEADER, "2", "no file");

        assertRolledBack("host-n: no file");
    }

    @Test
    void failureOnALaterNodeRollsBackAllNodesUnderANewLeader() {
        update("2");
        report(LEADER, "2", "");
        controller.close();
        report("a", "2", "");
        report("b", "2", "no file");

        controller.start();
        loops.settle();

        assertRolledBack("host-b: no file");
    }

    @Test
    void rollsBackIfANodeSendsNoResult() {
        update("2");
        report(LEADER, "2", "");
        report("a", "2", "");
        loops.advance(Duration.ofSeconds(179));
        assertThat(assigned()).containsOnly("2");

        loops.advance(Duration.ofSeconds(1));

        assertRolledBack("host-b: the node sent no result within 180s");
    }

    @Test
    void rollsBackIfTheTrialNodeGoesDown() {
        update("2");
        goDown(LEADER);

        assertRolledBack("the node that tried the version went down");
    }

    @Test
    void nodesThatAreDownOrHadAlreadyFailedDoNotPreventTheUpdate() {
        report("a", "1", "conflict");
        goDown("b");

        update("2");
        report(LEADER, "2", "");
        report("a", "2", "conflict");

        assertThat(plugin().getVersion()).isEqualTo("2");
    }

    @Test
    void anotherUpdateReplacesAnUpdateInProgress() {
        update("2");
        update("3");
        assertThat(assigned()).containsExactly("1", "1", "3");

        update("1");

        assertThat(assigned()).containsOnly("1");
        assertThat(plugin().hasUpdate() || plugin().hasPrevious()).isFalse();
    }

    @Test
    void pluginsOfOneUpdateWaitAndRollBackTogether() {
        SwarmPlugin library = plugins.create(PluginVersions.with(
                SwarmPlugin.newBuilder().setName("lib").setBundle("lib").build(), version("1")));
        plugins.apply(List.of(PluginVersions.with(plugin(), version("2")), PluginVersions.with(library, version("2"))));

        report(LEADER, "2", "");
        assertThat(plugin().getUpdate().getState()).isEqualTo(PluginUpdateStatus.State.TRIAL);

        report(LEADER, "2", "broken");
        assertThat(manager.store.view().cluster().orElseThrow().getPluginsList())
                .extracting(each -> each.getUpdate().getState())
                .containsOnly(PluginUpdateStatus.State.ROLLED_BACK);
    }
}
