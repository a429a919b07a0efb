package org.skep.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Driver;
import org.skep.protocol.Endpoint;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.EngineDescription;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PluginDescription;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Kind;
import org.skep.store.View;
import org.skep.store.testing.ManualLoops;
import org.skep.store.testing.TestStore;

/** Runs the allocator on an in-memory store and simulates the other components. Each object's ID is its name. */
final class AllocatorFixture {

    private static final NodeDescription WITH_OVERLAY = NodeDescription.newBuilder()
            .setEngine(EngineDescription.newBuilder()
                    .addPlugins(
                            PluginDescription.newBuilder().setType("Network").setName("overlay")))
            .build();

    final ManualLoops loops = new ManualLoops();
    final TestStore store = new TestStore(loops.clock());
    private Allocator allocator;
    private int tasks;
    private boolean delayEvents;

    /** @param hosts the number of nodes, named node1, node2 and so on */
    AllocatorFixture(int hosts) {
        store.write(tx -> {
            tx.create(Cluster.newBuilder()
                    .setId("cluster")
                    .addDefaultAddressPool("10.0.0.0/8")
                    .setSubnetSize(24)
                    .setIngressGiven(true)
                    .build());
            IntStream.rangeClosed(1, hosts)
                    .forEach(n -> tx.create(Node.newBuilder()
                            .setId("node" + n)
                            .setDescription(WITH_OVERLAY)
                            .build()));
        });
        startLeader();
    }

    /** Starts the allocator, as a new leader does. */
    void startLeader() {
        allocator = new Allocator(store, loops);
        allocator.start();
        settle();
    }

    /** Sets whether the allocator receives changes only at the next {@link #settle}. */
    void delayEvents(boolean delay) {
        delayEvents = delay;
        settle();
    }

    private void settle() {
        if (!delayEvents) {
            loops.settle();
        }
    }

    void stopLeader() {
        allocator.close();
    }

    void network(String name, Consumer<NetworkSpec.Builder> more) {
        NetworkSpec.Builder spec = NetworkSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name))
                .setDriverConfig(Driver.newBuilder().setName("overlay"));
        more.accept(spec);
        write(Network.newBuilder().setId(name).setSpec(spec).setSpansSwarm(true).build());
    }

    void network(String name, String subnet) {
        network(
                name,
                spec -> spec.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet(subnet)));
    }

    void service(String name, Consumer<ServiceSpec.Builder> more) {
        ServiceSpec.Builder spec =
                ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name));
        more.accept(spec);
        write(Service.newBuilder().setId(name).setSpec(spec).build());
    }

    void service(String name, String... networks) {
        service(name, spec -> spec.setTask(taskSpecOn(networks)));
    }

    static TaskSpec taskSpecOn(String... networks) {
        TaskSpec.Builder spec = TaskSpec.newBuilder();
        for (String network : networks) {
            spec.addNetworks(NetworkAttachmentConfig.newBuilder().setTarget(network));
        }
        return spec.build();
    }

    static Consumer<ServiceSpec.Builder> publishing(PortConfig... ports) {
        return spec -> spec.setEndpoint(EndpointSpec.newBuilder().addAllPorts(List.of(ports)));
    }

    static PortConfig port(int published, int target) {
        return PortConfig.newBuilder()
                .setPublishedPort(published)
                .setTargetPort(target)
                .build();
    }

    /** Creates tasks for a service, as the orchestrator does. */
    List<String> tasks(String service, int count) {
        List<String> ids = new ArrayList<>();
        store.write(tx -> {
            ServiceSpec spec = service(service).getSpec();
            for (int i = 0; i < count; i++) {
                ids.add("task" + ++tasks);
                tx.create(Task.newBuilder()
                        .setId("task" + tasks)
                        .setServiceId(service)
                        .setSpec(spec.getTask())
                        .setEndpoint(Endpoint.newBuilder().setSpec(spec.getEndpoint()))
                        .setDesiredState(TaskState.RUNNING)
                        .setStatus(TaskStatus.newBuilder().setState(TaskState.NEW))
                        .build());
            }
        });
        settle();
        return ids;
    }

    String task(String service) {
        return tasks(service, 1).get(0);
    }

    void assign(String task, String node) {
        change(task, found -> found.setNodeId(node).setStatus(state(TaskState.ASSIGNED)));
    }

    void stop(String task) {
        change(task, found -> found.setDesiredState(TaskState.SHUTDOWN));
    }

    /** Rejects the task as the constraint enforcer does. Its node has not stopped it yet. */
    void reject(String task) {
        change(task, found -> found.setStatus(ConstraintRejection.status()));
    }

    void end(String task) {
        change(task, found -> found.setStatus(state(TaskState.SHUTDOWN)));
    }

    private static TaskStatus state(TaskState state) {
        return TaskStatus.newBuilder().setState(state).build();
    }

    private void change(String task, UnaryOperator<Task.Builder> change) {
        write(change.apply(findTask(task).toBuilder()).build());
    }

    void remove(Kind kind, String id) {
        store.write(tx -> tx.delete(kind, id));
        settle();
    }

    void write(com.google.protobuf.Message object) {
        store.write(tx -> {
            if (object instanceof Network network
                            && tx.networks().get(network.getId()).isEmpty()
                    || object instanceof Service service
                            && tx.services().get(service.getId()).isEmpty()
                    || object instanceof Node node
                            && tx.nodes().get(node.getId()).isEmpty()) {
                tx.create(object);
            } else {
                tx.update(object);
            }
        });
        settle();
    }

    void advance(Duration time) {
        loops.advance(time);
    }

    View view() {
        return store.view();
    }

    Network network(String id) {
        return view().networks().get(id).orElseThrow();
    }

    String subnet(String network) {
        return network(network).getIpam().getConfigs(0).getSubnet();
    }

    Service service(String id) {
        return view().services().get(id).orElseThrow();
    }

    Task findTask(String task) {
        return view().tasks().get(task).orElseThrow();
    }

    String reason(String task) {
        assertThat(findTask(task).getStatus().getState()).isEqualTo(TaskState.NEW);
        return findTask(task).getStatus().getErr();
    }

    boolean isAllocated(String task) {
        return findTask(task).getStatus().getState() == TaskState.PENDING;
    }

    List<String> addresses(String task) {
        return findTask(task).getNetworksList().stream()
                .flatMap(attachment -> attachment.getAddressesList().stream())
                .toList();
    }

    List<String> addressesOfNode(String node) {
        return addresses(view().nodes().get(node).orElseThrow());
    }

    private static List<String> addresses(Node node) {
        return node.getAttachmentsList().stream()
                .flatMap(attachment -> attachment.getAddressesList().stream())
                .toList();
    }

    private static Stream<Cidr> ranges(NetworkAttachment attachment) {
        return Stream.of(attachment.getContainerRange(), attachment.getIpv6ContainerRange())
                .flatMap(range -> Cidr.parse(range).stream());
    }

    /** Returns the nodes' address ranges for standalone containers, in node order. */
    List<String> ranges(String network) {
        return view().nodes().all().stream()
                .sorted(Comparator.comparing(Node::getId))
                .flatMap(node -> node.getAttachmentsList().stream())
                .filter(attachment -> attachment.getNetwork().getId().equals(network))
                .flatMap(AllocatorFixture::ranges)
                .map(Cidr::toString)
                .toList();
    }

    List<String> virtualIps(String service) {
        return service(service).getEndpoint().getVirtualIpsList().stream()
                .map(Endpoint.VirtualIP::getAddr)
                .toList();
    }

    /**
     * Returns the holder of each address, by network and address. Fails if an address is allocated twice or is
     * reserved.
     */
    Map<String, String> holders() {
        Map<String, String> holders = new HashMap<>();
        for (Task task : view().tasks().all()) {
            if (task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE) {
                task.getNetworksList().forEach(attachment -> recordHolder(holders, attachment, task.getId()));
            }
        }
        for (Node node : view().nodes().all()) {
            for (NetworkAttachment attachment : node.getAttachmentsList()) {
                recordHolder(holders, attachment, node.getId());
                ranges(attachment)
                        .forEach(range ->
                                recordHolder(holders, attachment.getNetwork().getId(), range, node.getId()));
            }
        }
        for (Service service : view().services().all()) {
            service.getEndpoint()
                    .getVirtualIpsList()
                    .forEach(virtual ->
                            recordHolder(holders, virtual.getNetworkId(), virtual.getAddr(), service.getId()));
        }
        return holders;
    }

    private void recordHolder(Map<String, String> holders, NetworkAttachment attachment, String holder) {
        attachment
                .getAddressesList()
                .forEach(
                        address -> recordHolder(holders, attachment.getNetwork().getId(), address, holder));
    }

    /** Returns the network's subnet in the IP family of the address. */
    private Cidr subnet(String network, Cidr address) {
        return network(network).getIpam().getConfigsList().stream()
                .flatMap(config -> Cidr.parse(config.getSubnet()).stream())
                .filter(subnet -> subnet.bits() == address.bits())
                .findFirst()
                .orElseThrow();
    }

    private void recordHolder(Map<String, String> holders, String network, Cidr range, String holder) {
        if (view().networks().get(network).isEmpty()) {
            return;
        }
        int prefix = subnet(network, range).prefix();
        for (int i = 0; i < 1 << range.bits() - range.prefix(); i++) {
            Cidr address = new Cidr(range.address().add(BigInteger.valueOf(i)), range.bits(), prefix);
            recordHolder(holders, network, address.toString(), holder);
        }
    }

    private void recordHolder(Map<String, String> holders, String network, String text, String holder) {
        if (view().networks().get(network).isEmpty()) {
            return; // The network has just been removed.
        }
        Cidr address = Cidr.parse(text).orElseThrow();
        Cidr subnet = subnet(network, address);
        assertThat(address.network()).as(text).isEqualTo(subnet);
        assertThat(address.address()).as(text).isNotIn(subnet.address(), subnet.last());
        assertThat(holders.put(network + " " + text, holder))
                .as(network + " " + text)
                .isNull();
    }
}
