package org.skep.dispatcher.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.dispatcher.FakeWorker;
import org.skep.dispatcher.LocalSessionFixture;
import org.skep.dispatcher.stream.CloseReason;
import org.skep.dispatcher.stream.MessageStream;
import org.skep.protocol.Annotations;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.Endpoint;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.PortStatus;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Times;
import org.skep.protocol.network.Attached;
import org.skep.protocol.network.HostNetwork;
import org.skep.protocol.network.HostPeer;
import org.skep.protocol.network.NamedService;
import org.skep.protocol.network.NamedTask;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Kind;

/** Tests the overlay network topology that is sent to nodes. */
class NetworkTopologyTest extends LocalSessionFixture {

    @BeforeEach
    void networks() {
        store.write(tx -> {
            tx.create(network("front", false));
            tx.create(network("back", false));
            tx.create(network("ingress", true));
            tx.create(Node.newBuilder().setId("n3").build());
        });
        join("n1", "front", "ingress");
        join("n2", "back", "ingress");
        join("n3");
    }

    @Test
    void sendsOnlyEntriesOfNodesNetworks() {
        create("t1", "n1", task -> on(task, "front"));
        create("t2", "n2", task -> on(task, "back"));
        ReceivedTopology first = new ReceivedTopology(worker("n1"));
        ReceivedTopology third = new ReceivedTopology(worker("n3"));
        join("n2", "back", "ingress"); // with an address that the worker did not report

        assertThat(first.entries()).containsOnlyKeys("front", "ingress", "n1", "n2", "t1");
        assertThat(first.network("front").getAddress()).isEqualTo("front/n1");
        assertThat(first.network("front").getDataPort()).isEqualTo(4789);
        assertThat(first.network("front")
                        .getNetwork()
                        .getSpec()
                        .getAnnotations()
                        .getName())
                .isEqualTo("front");
        assertThat(first.peer("n2").getAddressesMap())
                .containsExactlyInAnyOrderEntriesOf(Map.of("back", "back/n2", "ingress", "ingress/n2"));
        assertThat(first.peer("n2").getDataAddress()).isEqualTo("192.0.2.2");
        assertThat(third.entries()).isEmpty();
    }

    @Test
    void largeSwarmAnnouncesIdleNodesOnlyToNodesWithIngressTasks() {
        join("n3", "ingress");
        ReceivedTopology first = new ReceivedTopology(worker("n1"));
        ReceivedTopology second = new ReceivedTopology(worker("n2"));
        store.write(tx -> IntStream.range(0, IngressPeers.MAX_FULL_MESH_NODES)
                .forEach(i -> tx.create(Node.newBuilder().setId("more" + i).build())));
        loops.settle();
        assertThat(first.entries()).containsOnlyKeys("front", "ingress", "n1");

        create("t1", "n2", task -> task.addNetworks(attachment(network("ingress", true).toBuilder(), "t1")));
        assertThat(first.entries()).containsOnlyKeys("front", "ingress", "n1", "n2", "t1");
        assertThat(second.entries()).containsOnlyKeys("back", "ingress", "n1", "n2", "n3", "t1");

        store.write(tx -> tx.delete(Kind.TASK, "t1"));
        loops.settle();
        assertThat(first.entries()).containsOnlyKeys("front", "ingress", "n1");
        assertThat(second.entries()).containsOnlyKeys("back", "ingress", "n2");

        store.write(tx -> IntStream.range(0, 3).forEach(i -> tx.delete(Kind.NODE, "more" + i)));
        loops.settle();
        assertThat(first.entries()).containsOnlyKeys("front", "ingress", "n1", "n2", "n3");
    }

    @Test
    void serviceEntryHasVipsAndPorts() {
        ReceivedTopology known = new ReceivedTopology(worker("n2"));
        store.write(tx -> tx.create(Service.newBuilder()
                .setId("s1")
                .setSpec(ServiceSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("web"))
                        .setTask(TaskSpec.newBuilder()
                                .addNetworks(NetworkAttachmentConfig.newBuilder()
                                        .setTarget("front")
                                        .addAliases("www"))))
                .setEndpoint(Endpoint.newBuilder()
                        .addPorts(port(PublishMode.INGRESS, 80, 8080))
                        .addPorts(port(PublishMode.HOST, 81, 8081))
                        .addVirtualIps(Endpoint.VirtualIP.newBuilder()
                                .setNetworkId("front")
                                .setAddr("10.0.1.2/24"))
                        .addVirtualIps(Endpoint.VirtualIP.newBuilder()
                                .setNetworkId("front")
                                .setAddr("fd00::2/64")))
                .build()));
        loops.settle();

        assertThat(known.entries().get("s1"))
                .isEqualTo(NamedService.newBuilder()
                        .setId("s1")
                        .setName("web")
                        .addPorts(port(PublishMode.INGRESS, 80, 8080))
                        .putNetworks(
                                "front",
                                Attached.newBuilder()
                                        .setAddress("10.0.1.2/24")
                                        .setIpv6Address("fd00::2/64")
                                        .addAliases("www")
                                        .build())
                        .putNetworks("ingress", Attached.getDefaultInstance())
                        .build());
        store.write(tx -> tx.delete(Kind.SERVICE, "s1"));
        loops.settle();
        assertThat(known.entries()).doesNotContainKey("s1");
        assertThat(known.worker.lastAssignments().getChanges(0))
                .isEqualTo(removal(NamedService.newBuilder().setId("s1")));
    }

    @Test
    void taskServesOnlyWhileRunningAndActive() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        FakeWorker second = worker("n2");
        create("t1", "n2", task -> on(task, "ingress"));
        assertThat(known.task("t1").getServing()).isFalse();

        second.report("t1", TaskState.RUNNING);
        loops.settle();
        assertThat(known.task("t1").getServing()).isTrue();

        setDesiredState("t1", TaskState.SHUTDOWN);
        assertThat(known.task("t1").getServing()).isFalse();

        second.report("t1", TaskState.SHUTDOWN);
        loops.settle();
        assertThat(known.entries()).doesNotContainKey("t1");
    }

    @Test
    void keepsEntryOfRejectedTaskUntilItEnds() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        FakeWorker second = worker("n2");
        create("t1", "n2", task -> on(task, "ingress").setStatus(ConstraintRejection.status()));
        assertThat(known.task("t1").getServing()).isFalse();

        second.report("t1", TaskState.SHUTDOWN);
        loops.settle();
        assertThat(known.entries()).doesNotContainKey("t1");
    }

    @Test
    void tasksFromBeforeRebootDoNotServe() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        create(
                "t1",
                "n2",
                task -> on(task, "ingress")
                        .setStatus(TaskStatus.newBuilder()
                                .setState(TaskState.RUNNING)
                                .setBootId("first")));
        assertThat(known.task("t1").getServing()).isTrue();

        changeNode(
                "n2",
                node -> node.setDescription(node.getDescription().toBuilder().setBootId("second")));
        assertThat(known.task("t1").getServing()).isFalse();
    }

    @Test
    void tasksOfDownNodeDoNotServe() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        create("t1", "n2", task -> on(task, "ingress").setStatus(state(TaskState.RUNNING)));
        assertThat(known.task("t1").getServing()).isTrue();

        changeNode("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        assertThat(known.task("t1").getServing()).isFalse();

        changeNode("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY)));
        assertThat(known.task("t1").getServing()).isTrue();
    }

    @Test
    void omitsPublicKeyOfDownNode() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        changeNode("n2", node -> {
            node.getDescriptionBuilder().getNetworkingBuilder().setPublicKey("key");
            return node;
        });
        assertThat(known.peer("n2").getPublicKey()).isEqualTo("key");
        assertThat(known.peer("n2").getDown()).isFalse();

        changeNode("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        assertThat(known.peer("n2").getPublicKey()).isEmpty();
        assertThat(known.peer("n2").getDown()).isTrue();
        assertThat(known.peer("n2").getDataAddress()).isEqualTo("192.0.2.2");
    }

    @Test
    void sendsOnlyChangedEntries() {
        create("t1", "n2", task -> on(task, "ingress").setStatus(state(TaskState.RUNNING)));
        FakeWorker worker = worker("n1");
        int told = worker.assignments.size();
        store.write(tx -> {
            Task task = find("t1");
            tx.update(task.toBuilder()
                    .setStatus(task.getStatus().toBuilder()
                            .setTimestamp(Times.timestamp(loops.now()))
                            .setMessage("still there"))
                    .build());
            tx.update(node("n2").toBuilder()
                    .setStatus(NodeStatus.newBuilder()
                            .setState(NodeStatus.State.READY)
                            .setMessage("hello"))
                    .build());
        });
        loops.settle();

        assertThat(worker.assignments).hasSize(told);
    }

    @Test
    void addsAndRemovesEntriesWhenNodeJoinsAndLeavesNetwork() {
        create("t1", "n1", task -> on(task, "front"));
        create("t2", "n1", task -> on(task, "front", "ingress"));
        ReceivedTopology known = new ReceivedTopology(worker("n2"));
        assertThat(known.entries()).containsOnlyKeys("back", "ingress", "n1", "n2", "t2");

        join("n2", "front", "ingress");
        assertThat(known.entries()).containsOnlyKeys("front", "ingress", "n1", "n2", "t1", "t2");

        join("n2", "ingress");
        assertThat(known.entries()).containsOnlyKeys("ingress", "n1", "n2", "t2");
    }

    @Test
    void taskEntryHasHostnameAndHostPorts() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        create("t1", "n2", task -> {
            on(task, "ingress")
                    .setSlot(3)
                    .setServiceAnnotations(Annotations.newBuilder().setName("db"))
                    .getSpecBuilder()
                    .getContainerBuilder()
                    .setHostname("{{.Service.Name}}-{{.Task.Slot}}")
                    .getDnsConfigBuilder()
                    .addNameservers("192.0.2.53");
            task.getStatusBuilder()
                    .setState(TaskState.RUNNING)
                    .setPortStatus(PortStatus.newBuilder()
                            .addPorts(port(PublishMode.INGRESS, 80, 40001))
                            .addPorts(port(PublishMode.HOST, 81, 40002)));
            return task;
        });

        assertThat(known.task("t1").getName()).isEqualTo("db.3.t1");
        assertThat(known.task("t1").getHostname()).isEqualTo("db-3");
        assertThat(known.task("t1").getNameServersList()).containsExactly("192.0.2.53");
        assertThat(known.task("t1").getHostPortsList()).containsExactly(port(PublishMode.INGRESS, 80, 40001));
    }

    @Test
    void includesStandaloneContainersWithinNodesRange() {
        ReceivedTopology known = new ReceivedTopology(worker("n1"));
        changeNode("n2", node -> {
            node.getAttachmentsBuilder(0).setContainerRange("10.0.2.32/28").setIpv6ContainerRange("fd00:2::20/124");
            node.getDescriptionBuilder()
                    .getNetworkingBuilder()
                    .addContainers(container("c1", "back", "10.0.2.33/24", "fd00:2::21/64"))
                    .addContainers(container("c2", "back", "10.0.2.7/24", "fd00:2::22/64"))
                    .addContainers(container("c3", "ingress", "10.0.2.34/24", ""))
                    .addContainers(container("c4", "back", "10.0.2.35/24", "fd00:2::7/64"));
            return node;
        });
        join("n1", "back");
        assertThat(known.peer("n2").getContainerRangesMap()).isEqualTo(Map.of("back", "10.0.2.32/28"));
        assertThat(known.peer("n2").getIpv6ContainerRangesMap()).isEqualTo(Map.of("back", "fd00:2::20/124"));
        assertThat(known.entries()).containsOnlyKeys("back", "n1", "n2", "n2/c1", "n2/c4");
        assertThat(known.task("n2/c1").getNetworksOrThrow("back").getIpv6Address())
                .isEqualTo("fd00:2::21/64");
        assertThat(known.task("n2/c4").getNetworksOrThrow("back").getIpv6Address())
                .isEmpty();
        assertThat(known.task("n2/c1").getName()).isEqualTo("name-c1");
        assertThat(known.task("n2/c1").getNetworksOrThrow("back").getAliasesList())
                .containsExactly("db");

        changeNode("n2", node -> node.setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.DOWN)));
        assertThat(known.entries()).containsOnlyKeys("back", "n1", "n2");
    }

    private static JoinedContainer container(String id, String network, String address, String ipv6) {
        return JoinedContainer.newBuilder()
                .setId(id)
                .setName("name-" + id)
                .putNetworks(
                        network,
                        JoinedContainer.Place.newBuilder()
                                .setAddress(address)
                                .setIpv6Address(ipv6)
                                .addAliases("db")
                                .build())
                .build();
    }

    @Test
    void sendsLargeTopologyInBatches() {
        store.write(tx -> {
            for (int i = 0; i < 2_500; i++) {
                tx.create(task("t" + i, "n1", task -> on(task, "ingress")));
            }
        });
        loops.settle();
        FakeWorker worker = worker("n2");

        assertThat(new ReceivedTopology(worker).entries()).hasSize(2_504);
        assertThat(worker.assignments)
                .extracting(AssignmentsMessage::getNetworksTold)
                .startsWith(false, false, true);
        assertThat(worker.assignments)
                .extracting(AssignmentsMessage::getResultsIn)
                .startsWith("1", "2", "3");
    }

    @Test
    void sendsOnlyLatestEntryToSlowNode() {
        worker("n1");
        SlowReader reader = new SlowReader();
        dispatcher.sessionHandler().openAssignments(dispatcher.sessionHandler().recordContact("n1"), reader);
        loops.settle();
        reader.ready = false;
        create("t1", "n2", task -> on(task, "ingress"));
        store.write(tx -> tx.update(
                find("t1").toBuilder().setStatus(state(TaskState.RUNNING)).build()));
        loops.settle();
        assertThat(reader.read).hasSize(1);

        reader.ready = true;
        dispatcher.sessionHandler().flush("n1");
        loops.settle();
        assertThat(reader.read).hasSize(2);
        assertThat(reader.read.get(1).getChangesList())
                .singleElement()
                .matches(change -> change.getAssignment().getNamedTask().getServing());
    }

    private static Network network(String id, boolean ingress) {
        return Network.newBuilder()
                .setId(id)
                .setSpansSwarm(true)
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(id))
                        .setIngress(ingress))
                .build();
    }

    private static PortConfig port(PublishMode mode, int target, int published) {
        return PortConfig.newBuilder()
                .setPublishMode(mode)
                .setTargetPort(target)
                .setPublishedPort(published)
                .build();
    }

    private static AssignmentChange removal(NamedService.Builder service) {
        return AssignmentChange.newBuilder()
                .setAction(AssignmentAction.REMOVE)
                .setAssignment(org.skep.protocol.Assignment.newBuilder().setNamedService(service))
                .build();
    }

    /** Attaches the node to networks, as the allocator does. */
    private void join(String nodeId, String... networks) {
        changeNode(nodeId, node -> {
            node.clearAttachments()
                    .getDescriptionBuilder()
                    .setNetworking(HostNetworking.newBuilder().setDataAddress("192.0.2." + nodeId.substring(1)));
            for (String network : networks) {
                node.addAttachments(attachment(Network.newBuilder().setId(network), nodeId));
            }
            return node;
        });
    }

    private static Task.Builder on(Task.Builder task, String... networks) {
        for (String network : networks) {
            task.addNetworks(attachment(network(network, false).toBuilder(), task.getId()));
        }
        return task;
    }

    private static NetworkAttachment attachment(Network.Builder network, String owner) {
        return NetworkAttachment.newBuilder()
                .setNetwork(network)
                .addAddresses(network.getId() + "/" + owner)
                .build();
    }

    private static final class SlowReader implements MessageStream<AssignmentsMessage> {
        private final List<AssignmentsMessage> read = new ArrayList<>();
        private boolean ready = true;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void send(AssignmentsMessage message) {
            read.add(message);
        }

        @Override
        public void end(CloseReason ending) {
            ready = false;
        }
    }

    /** The topology that results from all messages a worker has received. */
    private record ReceivedTopology(FakeWorker worker) {

        Map<String, Object> entries() {
            Map<String, Object> known = new HashMap<>();
            for (AssignmentsMessage message : List.copyOf(worker.assignments)) {
                for (AssignmentChange change : message.getChangesList()) {
                    Object item = item(change);
                    if (item == null) {
                        continue;
                    }
                    if (change.getAction() == AssignmentAction.UPDATE) {
                        known.put(id(item), item);
                    } else {
                        assertThat(known.remove(id(item)))
                                .as("previously received entry: " + item)
                                .isNotNull();
                    }
                }
            }
            return known;
        }

        private static Object item(AssignmentChange change) {
            return switch (change.getAssignment().getItemCase()) {
                case NETWORK -> change.getAssignment().getNetwork();
                case PEER -> change.getAssignment().getPeer();
                case NAMED_SERVICE -> change.getAssignment().getNamedService();
                case NAMED_TASK -> change.getAssignment().getNamedTask();
                default -> null;
            };
        }

        private static String id(Object item) {
            if (item instanceof HostNetwork network) {
                return network.getNetwork().getId();
            } else if (item instanceof HostPeer peer) {
                return peer.getNodeId();
            } else if (item instanceof NamedService service) {
                return service.getId();
            }
            return ((NamedTask) item).getId();
        }

        HostNetwork network(String id) {
            return (HostNetwork) entries().get(id);
        }

        HostPeer peer(String id) {
            return (HostPeer) entries().get(id);
        }

        NamedTask task(String id) {
            return (NamedTask) entries().get(id);
        }
    }
}
