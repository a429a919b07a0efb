package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeSpec.Availability;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Placement;
import org.skep.protocol.Platform;
import org.skep.protocol.PortConfig;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.Resources;
import org.skep.protocol.SecretReference;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Kind;

class NodeFilterTest extends SchedulerFixture {

    @ParameterizedTest
    @CsvSource({"PAUSE, READY", "DRAIN, READY", "ACTIVE, DOWN", "ACTIVE, UNKNOWN", "ACTIVE, DISCONNECTED"})
    void waitsForUnavailableNodes(Availability availability, NodeStatus.State state) {
        node(
                "n1",
                node -> node.setSpec(NodeSpec.newBuilder().setAvailability(availability))
                        .setStatus(NodeStatus.newBuilder().setState(state)));
        String id = task("web", task -> task);
        assertThat(status(id).getState()).isEqualTo(TaskState.PENDING);
        assertThat(status(id).getErr()).isEqualTo("no suitable node (1 node not available for new tasks)");

        change(
                "n1",
                node -> node.setSpec(NodeSpec.newBuilder().setAvailability(Availability.ACTIVE))
                        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY)));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void waitsUntilANodeCanStartTasks() {
        node("n1");
        change(
                "n1",
                node -> node.setDescription(node.getDescription().toBuilder().setProblem("the disk is full")));
        String id = task("web", task -> task);
        assertThat(status(id).getErr()).isEqualTo("no suitable node (tasks cannot start on 1 node: the disk is full)");

        change(
                "n1",
                node -> node.setDescription(node.getDescription().toBuilder().clearProblem()));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void listsRejectionReasonsByFrequency() {
        node("n1", node -> node.setSpec(NodeSpec.newBuilder().setAvailability(Availability.DRAIN)));
        node("n2");
        node("n3");
        String id = task("web", constrained("node.labels.zone==east"));

        assertThat(status(id).getErr())
                .isEqualTo("no suitable node (scheduling constraints not satisfied on 2 nodes;"
                        + " 1 node not available for new tasks)");
    }

    @Test
    void schedulesOnceLabelMeetsConstraint() {
        node("n1");
        node("n2");
        String id = task("web", constrained("node.labels.zone==east"));
        change(
                "n2",
                node -> node.setSpec(NodeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().putLabels("zone", "east"))));

        assertThat(find(id).getNodeId()).isEqualTo("n2");
    }

    @Test
    void reportsInvalidConstraint() {
        node("n1");

        assertThat(status(task("web", constrained("nonsense"))).getErr()).startsWith("invalid constraint 'nonsense'");
    }

    @Test
    void countsReservationsButNotLimits() {
        node("n1", resources(4, 1 << 30));
        tasks("web", 3, reserving(2, 0));
        assertThat(on("n1", "web")).isEqualTo(2);
        String waiting = pending();
        assertThat(status(waiting).getErr()).isEqualTo("no suitable node (insufficient resources on 1 node)");

        String first = assigned();
        report(first, TaskState.FAILED);
        assertThat(status(waiting).getState()).isEqualTo(TaskState.ASSIGNED);

        String limited = task(
                "limited",
                task -> task.setSpec(TaskSpec.newBuilder()
                        .setResources(ResourceRequirements.newBuilder()
                                .setLimits(Resources.newBuilder().setNanoCpus(64_000_000_000L)))));
        assertThat(status(limited).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void countsMemoryReservations() {
        node("n1", resources(4, 100));
        tasks("web", 2, reserving(0, 60));

        assertThat(on("n1", "web")).isEqualTo(1);
    }

    @Test
    void schedulesWhenNodeResourcesGrow() {
        node("n1", resources(1, 100));
        String id = task("web", reserving(2, 0));
        change("n1", resources(2, 100));

        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void deletingTaskFreesCapacity() {
        node("n1", resources(1, 100));
        String first = task("web", reserving(1, 0));
        String second = task("web", reserving(1, 0));
        assertThat(status(second).getState()).isEqualTo(TaskState.PENDING);
        store.write(tx -> tx.delete(Kind.TASK, first));
        loops.settle();

        assertThat(status(second).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void assignsHostPortOncePerNodeAndProtocol() {
        node("n1");
        node("n2");
        tasks("web", 3, hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(on("n1", "web")).isEqualTo(1);
        assertThat(on("n2", "web")).isEqualTo(1);
        assertThat(status(pending()).getErr()).isEqualTo("no suitable node (host-mode port already in use on 2 nodes)");

        assertThat(status(task("dns", hostPort(8080, PortConfig.Protocol.UDP))).getState())
                .isEqualTo(TaskState.ASSIGNED);
        String waiting = pending();
        report(assigned("web"), TaskState.SHUTDOWN);
        assertThat(status(waiting).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    private static UnaryOperator<Task.Builder> ofVersion(int version) {
        return task -> task.setSpecVersion(Version.newBuilder().setIndex(version));
    }

    @Test
    void reportsOldTaskThatBlocksScheduling() {
        node("n1", resources(4, 100));
        String old = task("web", both(hostPort(8080, PortConfig.Protocol.TCP), reserving(2, 0)));
        String other = task("other", reserving(2, 0));
        String next = task("web", both(both(hostPort(8080, PortConfig.Protocol.TCP), reserving(3, 0)), ofVersion(2)));
        assertThat(status(next).getWaitsFor())
                .as("the task would not fit even without the old task")
                .isEmpty();

        report(other, TaskState.SHUTDOWN);
        assertThat(status(next).getWaitsFor()).isEqualTo(old);
        assertThat(status(next).getErr()).endsWith("; waits until the task it replaces has stopped");

        node("n2", resources(4, 100));
        assertThat(find(next).getNodeId()).isEqualTo("n2");
        assertThat(status(next).getWaitsFor()).isEmpty();
    }

    @Test
    void rejectedTaskHoldsItsPortUntilItEnds() {
        node("n1");
        String old = task("web", hostPort(8080, PortConfig.Protocol.TCP));
        store.write(tx -> tx.update(find(old).toBuilder()
                .setDesiredState(TaskState.SHUTDOWN)
                .setStatus(ConstraintRejection.status())
                .build()));
        loops.settle();
        String other = task("api", hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(status(other).getErr()).isEqualTo("no suitable node (host-mode port already in use on 1 node)");
        String next = task("web", hostPort(8080, PortConfig.Protocol.TCP));
        assertThat(status(next).getWaitsFor()).isEqualTo(old);

        report(old, TaskState.REJECTED);
        assertThat(find(next).getNodeId()).isEqualTo("n1");
        assertThat(find(other).getNodeId()).isEmpty();
    }

    @Test
    void limitsReplicasPerNode() {
        node("n1");
        tasks(
                "web",
                3,
                task -> task.setSpec(TaskSpec.newBuilder()
                        .setPlacement(Placement.newBuilder().setMaxReplicas(2))));

        assertThat(on("n1", "web")).isEqualTo(2);
        assertThat(status(pending()).getErr())
                .isEqualTo("no suitable node (max replicas per node limit exceeded on 1 node)");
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
        node(
                "n1",
                node -> node.setDescription(node.getDescription().toBuilder()
                        .setPlatform(Platform.newBuilder().setOs("linux").setArchitecture("x86_64"))));
        String id = task(
                "web",
                task -> task.setSpec(TaskSpec.newBuilder()
                        .setPlacement(Placement.newBuilder()
                                .addPlatforms(Platform.newBuilder().setOs(os).setArchitecture(architecture)))));

        assertThat(status(id).getState()).isEqualTo(fits ? TaskState.ASSIGNED : TaskState.PENDING);
        if (!fits) {
            assertThat(status(id).getErr()).isEqualTo("no suitable node (unsupported platform on 1 node)");
        }
    }

    @Test
    void waitsForVolumeDriver() {
        node("n1");
        store.write(tx -> tx.create(Volume.newBuilder()
                .setId("v")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data"))
                        .setDriver(Driver.newBuilder().setName("nfs")))
                .build()));
        String id = task("web", mounting("data"));
        assertThat(status(id).getErr()).isEqualTo("no suitable node (missing volume driver nfs on 1 node)");
        assertThat(status(task("local", mounting("unknown"))).getState()).isEqualTo(TaskState.ASSIGNED);

        change("n1", node -> node.setDescription(plugin("Volume", "nfs")));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void waitsForNetworkDriver() {
        node("n1");
        String id = task(
                "web",
                task -> task.addNetworks(NetworkAttachment.newBuilder()
                        .setNetwork(Network.newBuilder()
                                .setDriverState(Driver.newBuilder().setName("bridge")))));
        assertThat(status(id).getErr()).isEqualTo("no suitable node (missing network driver bridge on 1 node)");

        change(
                "n1",
                node -> node.setDescription(NodeDescription.newBuilder()
                        .setNetworking(HostNetworking.newBuilder().setObstacle("nft is missing"))));
        assertThat(status(id).getErr())
                .isEqualTo("no suitable node (missing network driver bridge on 1 node: nft is missing)");

        change("n1", node -> node.setDescription(plugin("Network", "bridge")));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void waitsForNodeThatSupportsEncryption() {
        node("n1");
        String id = task(
                "web",
                task -> task.addNetworks(NetworkAttachment.newBuilder()
                        .setNetwork(Network.newBuilder()
                                .setSpansSwarm(true)
                                .setSpec(NetworkSpec.newBuilder()
                                        .setDriverConfig(Driver.newBuilder().putOptions("encrypted", "")))
                                .setDriverState(Driver.newBuilder().setName("overlay")))));
        change("n1", node -> node.setDescription(plugin("Network", "overlay")));
        assertThat(status(id).getErr()).isEqualTo("no suitable node (no WireGuard for encrypted networks on 1 node)");

        change("n1", node -> {
            node.getDescriptionBuilder().getNetworkingBuilder().setPublicKey("key");
            return node;
        });
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void waitsForNodeThatSupportsSecrets() {
        node("n1");
        String id = task("web", task -> {
            task.getSpecBuilder()
                    .getContainerBuilder()
                    .addSecrets(SecretReference.newBuilder().setSecretId("s1"));
            return task;
        });
        assertThat(status(id).getErr())
                .isEqualTo("no suitable node (secrets and configs not supported on 1 node: no tmpfs)");

        change("n1", node -> {
            node.getDescriptionBuilder().setGivesFiles(true);
            return node;
        });
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void portsOnOneHostAddressConflictWithPortsOnAllAddresses() {
        node("n1");
        String id = task("web", loopback(8080));
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
        assertThat(status(task("other", loopback(8081))).getState()).isEqualTo(TaskState.ASSIGNED);
        assertThat(status(task("all", hostPort(8080, PortConfig.Protocol.TCP))).getErr())
                .contains("host-mode port already in use");
    }

    @Test
    void waitsForNodeThatSupportsStoredImages() {
        node("n1");
        change("n1", node -> {
            node.getDescriptionBuilder().getEngineBuilder().clearPlugins().setEngineVersion("28.0.0");
            return node;
        });
        String id = task("web", task -> {
            task.getSpecBuilder().getContainerBuilder().setImage("skep.internal/app:1");
            return task;
        });
        assertThat(status(id).getErr())
                .isEqualTo("no suitable node (dockerd instead of skepd on 1 node: stored images require skepd)");

        change("n1", node -> {
            node.getDescriptionBuilder().getEngineBuilder().addPluginsBuilder().setType("Runtime");
            return node;
        });
        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    private static UnaryOperator<Task.Builder> loopback(int port) {
        return task -> {
            Task.Builder published = hostPort(port, PortConfig.Protocol.TCP).apply(task);
            published.getEndpointBuilder().getPortsBuilder(0).setHostIp("127.0.0.1");
            return published;
        };
    }

    @Test
    void publishedPortsNeedNoNetworkDriver() {
        node("n1");
        String id = task(
                "web",
                task -> task.addNetworks(NetworkAttachment.newBuilder()
                        .setNetwork(Network.newBuilder()
                                .setSpec(NetworkSpec.newBuilder().setIngress(true))
                                .setDriverState(Driver.newBuilder().setName("overlay")))));

        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }

    @Test
    void checksLogDriverOnlyIfNodeListsAny() {
        node("n1");
        UnaryOperator<Task.Builder> logging =
                task -> task.setLogDriver(Driver.newBuilder().setName("syslog"));
        assertThat(status(task("a", logging)).getState()).isEqualTo(TaskState.ASSIGNED);

        change("n1", node -> node.setDescription(plugin("Log", "journald")));
        assertThat(status(task("b", logging)).getErr())
                .isEqualTo("no suitable node (missing log driver syslog on 1 node)");
        assertThat(status(task(
                                "c",
                                task -> task.setLogDriver(Driver.newBuilder().setName("none"))))
                        .getState())
                .isEqualTo(TaskState.ASSIGNED);
    }
}
