package org.skep.shell.commands.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JoinedContainer;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.shell.commands.testing.FakeConfigNetworks;

/** Tests the output of {@code network inspect} for overlay networks. */
class NetworkMembersTest {

    private static final String OTHER = "node2aaaaaaaaaaaaaaaaaaaa";

    private final FakeControl control = new FakeControl();
    private final Service web = Fakes.service("web", 2);

    private static NetworkAttachment on(String network, String address) {
        return NetworkAttachment.newBuilder()
                .setNetwork(Network.newBuilder().setId(network))
                .addAddresses(address)
                .build();
    }

    private Node host(String id, String name, String dataAddress, String address) {
        Node.Builder node = Fakes.node(id, name, false).toBuilder();
        node.getDescriptionBuilder().getNetworkingBuilder().setDataAddress(dataAddress);
        return node.addAttachments(on("net-front", address)).build();
    }

    private Task task(int slot, String node, String address) {
        Task.Builder task =
                Fakes.task(web, slot, 1, TaskState.RUNNING).toBuilder().setNodeId(node);
        task.getStatusBuilder().getContainerBuilder().setContainerId("container" + slot);
        return task.addNetworks(on("net-front", address)).build();
    }

    @BeforeEach
    void populate() {
        control.nodes.add(host(Fakes.NODE, "host1", "192.0.2.1", "10.0.1.2/24"));
        control.nodes.add(host(OTHER, "host2", "", "10.0.1.3/24"));
        control.nodes.add(Fakes.node("node3aaaaaaaaaaaaaaaaaaaa", "host3", false));
        control.tasks.add(task(1, Fakes.NODE, "10.0.1.5/24"));
        control.tasks.add(task(2, OTHER, "10.0.1.6/24"));
        control.tasks.add(Fakes.task(web, 3, 1, TaskState.RUNNING));
        Service.Builder reached = web.toBuilder()
                .setEndpoint(Endpoint.newBuilder()
                        .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(30000))
                        .addVirtualIps(Endpoint.VirtualIP.newBuilder()
                                .setNetworkId("net-front")
                                .setAddr("10.0.1.4/24")));
        reached.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("net-front");
        control.services.add(reached.build());
        control.services.add(Fakes.service("db", 1));
    }

    private Map<?, ?> inspect(Network.Builder network, String... words) {
        control.networks.add(network.setSpansSwarm(true).build());
        Outcome.Objects found = (Outcome.Objects)
                CommandRunner.run(new NetworkInspect(control, new FakeConfigNetworks()), new FakeSession(), words);
        return (Map<?, ?>) found.objects().get(0);
    }

    @Test
    void listsPeersAndLocalTasks() {
        Map<?, ?> front = inspect(Network.newBuilder().setId("net-front"), "net-front");

        assertThat(front.get("Peers"))
                .isEqualTo(
                        List.of(Map.of("Name", "host1", "IP", "192.0.2.1"), Map.of("Name", "host2", "IP", "10.0.0.1")));
        assertThat(front.get("Containers").toString())
                .startsWith("{container1={Name=web.1.task1x1")
                .contains("MacAddress=02:42:0a:00:01:05, IPv4Address=10.0.1.5/24")
                .doesNotContain("container2");
        assertThat(front.containsKey("Services")).isFalse();
    }

    @Test
    void listsServicesWithTasks() {
        Map<?, ?> services = (Map<?, ?>) inspect(Network.newBuilder().setId("net-front"), "-v", "net-front")
                .get("Services");

        assertThat(services.keySet()).hasToString("[web]");
        assertThat(services.get("web").toString())
                .startsWith("{VIP=10.0.1.4, Ports=[], LocalLBIndex=0, Tasks=[{Name=web.1.task1x1")
                .contains("EndpointIP=10.0.1.6, Info={Host IP=10.0.0.1}")
                .doesNotContain("web.3");
    }

    @Test
    void listsStandaloneContainers() {
        Node.Builder node = control.nodes.get(0).toBuilder();
        node.getDescriptionBuilder()
                .getNetworkingBuilder()
                .addContainers(JoinedContainer.newBuilder()
                        .setId("c1")
                        .setName("db")
                        .putNetworks(
                                "net-front",
                                JoinedContainer.Place.newBuilder()
                                        .setAddress("10.0.1.65/24")
                                        .setIpv6Address("fd00:1::f:fff0/64")
                                        .build()));
        control.nodes.set(0, node.build());
        Map<?, ?> front = inspect(Network.newBuilder().setId("net-front"), "-v", "net-front");

        assertThat(front.get("Containers").toString())
                .startsWith("{c1={Name=db, EndpointID=c1, ")
                .contains("IPv4Address=10.0.1.65/24, IPv6Address=fd00:1::f:fff0/64}");
        assertThat(((Map<?, ?>) front.get("Services")).get(""))
                .hasToString("{VIP=, Ports=[], LocalLBIndex=0, Tasks=[{Name=db, EndpointID=c1,"
                        + " EndpointIP=10.0.1.65, Info={Host IP=192.0.2.1}}]}");
    }

    @Test
    void listsIngressEndpoints() {
        Network.Builder ingress = Network.newBuilder().setId("net-ingress");
        ingress.getSpecBuilder().setIngress(true);

        assertThat(inspect(ingress, "--verbose", "net-ingress").get("Services"))
                .hasToString("{web={VIP=, Ports=[Target: 80, Publish: 30000], LocalLBIndex=0, Tasks=[]}}");
    }
}
