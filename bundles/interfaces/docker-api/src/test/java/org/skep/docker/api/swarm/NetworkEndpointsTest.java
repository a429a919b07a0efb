package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.SwarmLifecycle;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.StubControl;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.shell.budget.MemoryBudget;

class NetworkEndpointsTest {

    private final ApiRouter routes = new ApiRouter();

    NetworkEndpointsTest() {
        Network.Builder front = Network.newBuilder().setId("front1").setSpansSwarm(true);
        front.getSpecBuilder().getAnnotationsBuilder().setName("front");
        front.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.0/24").setGateway("10.0.1.1");
        List<Node> hosts = List.of(node("n1", "10.0.1.2/24"), node("n2", "10.0.1.3/24"));
        List<Task> running = List.of(task(1, "n1"), task(2, "n2"));
        FakeLeader leader = new FakeLeader()
                .networks(() -> List.of(front.build()))
                .nodes(() -> hosts)
                .tasks(() -> running)
                .services(() -> List.of(web()));
        SwarmLifecycle.Status status = new SwarmLifecycle.Status(
                SwarmLifecycle.State.ACTIVE,
                "n1",
                "c1",
                true,
                true,
                "",
                "",
                "",
                Optional.empty(),
                List.of(),
                "a",
                "docker",
                "");
        new NetworkEndpoints(
                        new StubControl(leader),
                        new ManagerRoleGuard(
                                PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> status))),
                        new LocalEngineClient(() -> null),
                        () -> null,
                        Optional::empty,
                        new ReadHandlers(new MemoryBudget()))
                .register(routes);
    }

    private static NetworkAttachment attachment(String address) {
        return NetworkAttachment.newBuilder()
                .setNetwork(Network.newBuilder().setId("front1"))
                .addAddresses(address)
                .build();
    }

    private static Node node(String id, String address) {
        Node.Builder node = Node.newBuilder().setId(id).addAttachments(attachment(address));
        node.getDescriptionBuilder()
                .setHostname("host-" + id)
                .getNetworkingBuilder()
                .setDataAddress("192.0.2." + id.charAt(1));
        return node.build();
    }

    private static Task task(int slot, String node) {
        Task.Builder task = Task.newBuilder()
                .setId("t" + slot)
                .setSlot(slot)
                .setServiceId("web1")
                .setNodeId(node)
                .addNetworks(attachment("10.0.1.1" + slot + "/24"));
        task.getServiceAnnotationsBuilder().setName("web");
        task.getStatusBuilder()
                .setState(TaskState.RUNNING)
                .getContainerBuilder()
                .setContainerId("c" + slot);
        return task.build();
    }

    private static Service web() {
        Service.Builder web = Service.newBuilder().setId("web1");
        web.getSpecBuilder().getAnnotationsBuilder().setName("web");
        web.getSpecBuilder().getTaskBuilder().addNetworksBuilder().setTarget("front1");
        web.getEndpointBuilder().addVirtualIpsBuilder().setNetworkId("front1").setAddr("10.0.1.4/24");
        return web.build();
    }

    private String inspect(String query) throws Exception {
        RecordingExchange asked = new RecordingExchange(Role.VIEWER, "GET", "/networks/front" + query, "");
        routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of("/networks/front"));
        return asked.text();
    }

    @Test
    void inspectListsPeersAndLocalContainers() throws Exception {
        assertThat(inspect(""))
                .contains("\"Config\":[{\"Subnet\":\"10.0.1.0/24\",\"Gateway\":\"10.0.1.2\"}]")
                .contains("\"Containers\":{\"c1\":{\"Name\":\"web.1.t1\"", "\"IPv4Address\":\"10.0.1.11/24\"")
                .contains("\"Peers\":[{\"Name\":\"host-n1\",\"IP\":\"192.0.2.1\"},{\"Name\":\"host-n2\"")
                .doesNotContain("\"c2\"", "\"Services\"");
    }

    @Test
    void verboseInspectListsServices() throws Exception {
        assertThat(inspect("?verbose=true"))
                .contains("\"Services\":{\"web\":{\"VIP\":\"10.0.1.4\",\"Ports\":[],\"LocalLBIndex\":0,\"Tasks\":["
                        + "{\"Name\":\"web.1.t1\",\"EndpointID\":\"t1\",\"EndpointIP\":\"10.0.1.11\","
                        + "\"Info\":{\"Host IP\":\"192.0.2.1\"}},{\"Name\":\"web.2.t2\"")
                .doesNotContain("\"c2\"");
        assertThatThrownBy(() -> inspect("?verbose=very"))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("invalid value 'very' for verbose");
    }
}
