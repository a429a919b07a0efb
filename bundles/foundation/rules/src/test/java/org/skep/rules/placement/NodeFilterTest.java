package org.skep.rules.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.store.testing.TestStore;

class NodeFilterTest {

    private final TestStore store = new TestStore();
    private final Node.Builder node = readyNode();
    private final Task.Builder task = Task.newBuilder().setServiceId("web");
    private final List<Task> assigned = new ArrayList<>();

    @Test
    void listsRejectionReasonsByFrequency() {
        node.getSpecBuilder().setAvailability(Availability.DRAIN);
        task.getSpecBuilder().getPlacementBuilder().addConstraints("node.labels.zone==east");
        List<PlacementNode> nodes =
                List.of(placementNode(node), placementNode(readyNode()), placementNode(readyNode()));

        assertThat(new FilterRejections(nodes, requirements()).explain())
                .isEqualTo("no suitable node (scheduling constraints not satisfied on 2 nodes;"
                        + " 1 node not available for new tasks)");
    }

    @Test
    void countsMemoryReservations() {
        node.getDescriptionBuilder().getResourcesBuilder().setMemoryBytes(100);
        task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(60);
        assign();

        assertRejected("insufficient resources on 1 node");
    }

    @ParameterizedTest
    @CsvSource({
        "linux, amd64, true",
        "linux, x86_64, true",
        "'', amd64, true",
        "linux, '', true",
        "'', '', true",
        "linux, arm64, false",
        "windows, amd64, false"
    })
    void requiresMatchingPlatform(String os, String architecture, boolean fits) {
        node.getDescriptionBuilder().getPlatformBuilder().setOs("linux").setArchitecture("x86_64");
        task.getSpecBuilder()
                .getPlacementBuilder()
                .addPlatformsBuilder()
                .setOs(os)
                .setArchitecture(architecture);

        if (fits) {
            assertAccepted();
        } else {
            assertRejected("unsupported platform on 1 node");
        }
    }

    @Test
    void waitsForNetworkDriver() {
        attach("bridge");
        assertRejected("missing network driver bridge on 1 node");

        node.getDescriptionBuilder().getNetworkingBuilder().setObstacle("nft is missing");
        assertRejected("missing network driver bridge on 1 node: nft is missing");

        node.clearDescription();
        install("Network", "bridge");
        assertAccepted();
    }

    @Test
    void waitsForNodeThatSupportsEncryption() {
        attach("overlay")
                .setSpansSwarm(true)
                .getSpecBuilder()
                .getDriverConfigBuilder()
                .putOptions("encrypted", "");
        install("Network", "overlay");
        assertRejected("no WireGuard for encrypted networks on 1 node");

        node.getDescriptionBuilder().getNetworkingBuilder().setPublicKey("key");
        assertAccepted();
    }

    @Test
    void waitsForNodeThatSupportsSecrets() {
        task.getSpecBuilder().getContainerBuilder().addSecretsBuilder().setSecretId("s1");
        assertRejected("secrets and configs not supported on 1 node: no tmpfs");

        node.getDescriptionBuilder().setGivesFiles(true);
        assertAccepted();
    }

    @Test
    void portsOnOneHostAddressConflictWithPortsOnAllAddresses() {
        PortConfig.Builder port =
                task.getEndpointBuilder().addPortsBuilder().setPublishMode(PortConfig.PublishMode.HOST);
        port.setHostIp("127.0.0.1").setPublishedPort(8080);
        assign();
        port.setPublishedPort(8081);
        assign();

        port.clearHostIp().setPublishedPort(8080);
        assertRejected("host-mode port already in use on 1 node");
    }

    @Test
    void waitsForNodeThatSupportsStoredImages() {
        node.getDescriptionBuilder().getEngineBuilder().setEngineVersion("28.0.0");
        task.getSpecBuilder().getContainerBuilder().setImage("skep.internal/app:1");
        assertRejected("dockerd instead of skepd on 1 node: stored images require skepd");

        install("Runtime", "docker");
        assertAccepted();
    }

    @Test
    void publishedPortsNeedNoNetworkDriver() {
        attach("overlay").getSpecBuilder().setIngress(true);

        assertAccepted();
    }

    @Test
    void checksLogDriverOnlyIfNodeListsAny() {
        task.getLogDriverBuilder().setName("syslog");
        assertAccepted();

        install("Log", "journald");
        assertRejected("missing log driver syslog on 1 node");
        task.getLogDriverBuilder().setName("none");
        assertAccepted();
    }

    private static Node.Builder readyNode() {
        return Node.newBuilder().setId("n1").setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
    }

    private void install(String type, String name) {
        node.getDescriptionBuilder()
                .getEngineBuilder()
                .addPluginsBuilder()
                .setType(type)
                .setName(name);
    }

    private Network.Builder attach(String driver) {
        return task.addNetworksBuilder()
                .getNetworkBuilder()
                .setDriverState(Driver.newBuilder().setName(driver));
    }

    /** Puts a copy of the task on the node, which must accept the task. */
    private void assign() {
        assertAccepted();
        assigned.add(task.build().toBuilder()
                .setNodeId(node.getId())
                .setDesiredState(TaskState.RUNNING)
                .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED))
                .build());
    }

    private void assertAccepted() {
        assertThat(NodeFilter.findRejecting(placementNode(node), requirements()))
                .isEmpty();
        assertThat(isSuitableAndHasCapacity()).isTrue();
    }

    private void assertRejected(String reason) {
        assertThat(new FilterRejections(List.of(placementNode(node)), requirements()).explain())
                .isEqualTo("no suitable node (" + reason + ")");
        assertThat(isSuitableAndHasCapacity()).isFalse();
    }

    /** The scheduler runs the filters in these two groups. */
    private boolean isSuitableAndHasCapacity() {
        PlacementNode info = placementNode(node);
        return NodeFilter.isSuitable(info, requirements()) && NodeFilter.hasCapacity(info, requirements());
    }

    private PlacementNode placementNode(Node.Builder source) {
        PlacementNode info = new PlacementNode(source.getId());
        info.setNode(source.build());
        assigned.forEach(info::add);
        return info;
    }

    private TaskRequirements requirements() {
        return TaskRequirements.of(task.build(), store.view());
    }
}
