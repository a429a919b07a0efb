package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.DefaultHeadersExchange;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.testing.PartialStub;
import org.skep.docker.api.testing.RecordingExchange;
import org.skep.docker.api.testing.StubEngineAccess;
import org.skep.protocol.AssignedNetworks;
import org.skep.protocol.Network;
import org.skep.protocol.network.HostPeer;
import org.skep.shell.budget.MemoryBudget;

/** Tests how swarm networks appear on a worker, whose engine has a bridge for each. */
class WorkerNetworksTest {

    private static final String ENGINE_NETWORKS =
            "[" + engineNetwork("e1", "front", "front1") + "," + engineNetwork("e0", "0-ingress", "ingress1") + "]";
    private static final String BRIDGE =
            "{\"Name\":\"bridge\",\"Id\":\"b1\",\"Scope\":\"local\",\"Driver\":\"bridge\"}";

    private final ApiRouter routes = new ApiRouter();
    private Optional<AssignedNetworks> assigned = Optional.empty();

    WorkerNetworksTest() {
        SwarmLifecycle.Status worker = new SwarmLifecycle.Status(
                SwarmLifecycle.State.ACTIVE,
                "n1",
                "c1",
                false,
                false,
                "",
                "",
                "",
                Optional.empty(),
                List.of(),
                "a",
                "docker",
                "");
        LocalEngineClient engine = new LocalEngineClient(() -> new StubEngineAccess(Map.of(
                "/networks?filters=" + Filters.encode(Map.of("label", List.of("org.skep.network"))),
                ENGINE_NETWORKS,
                "/networks?",
                ENGINE_NETWORKS.replaceFirst("]$", "," + BRIDGE + "]"),
                "/networks/e1",
                "{\"Containers\":{\"c1\":{\"Name\":\"agent\"}}}")));
        new NetworkEndpoints(
                        PartialStub.of(Control.class, Map.of()),
                        new ManagerRoleGuard(
                                PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> worker))),
                        engine,
                        () -> null,
                        () -> assigned,
                        new ReadHandlers(new MemoryBudget()))
                .register(routes);
    }

    private static String engineNetwork(String engineId, String name, String id) {
        return "{\"Name\":\"" + name + "\",\"Id\":\"" + engineId + "\",\"Created\":\"2026-01-31T12:00:00.5+01:00\","
                + "\"Scope\":\"local\",\"Driver\":\"bridge\",\"EnableIPv4\":true,\"EnableIPv6\":false,"
                + "\"IPAM\":{\"Driver\":\"default\",\"Options\":null,\"Config\":[{\"Subnet\":\"10.1.0.0/24\","
                + "\"Gateway\":\"10.1.0.7\"}]},\"Internal\":false,\"Attachable\":false,\"Ingress\":false,"
                + "\"ConfigFrom\":{\"Network\":\"\"},\"ConfigOnly\":false,\"Containers\":{},\"Options\":{},"
                + "\"Labels\":{\"org.skep.network\":\"" + id + "\",\"org.skep.vni\":\"9000001\"}}";
    }

    private String get(String path) throws Exception {
        RecordingExchange asked = new RecordingExchange(Role.VIEWER, "GET", path, "");
        routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of(asked.path()));
        return asked.text();
    }

    @Test
    void showsBridgesAsSwarmNetworks() throws Exception {
        assertThat(get("/networks/front1"))
                .contains("\"Name\":\"front\",\"Id\":\"front1\",\"Created\":\"2026-01-31T11:00:00.500Z\"")
                .contains("\"Scope\":\"swarm\",\"Driver\":\"overlay\"", "\"Ingress\":false", "10.1.0.7")
                .contains("\"Containers\":{\"c1\":{\"Name\":\"agent\"}}")
                .doesNotContain("org.skep");
        assertThat(get("/networks/ingress")).contains("\"Id\":\"ingress1\"", "\"Ingress\":true");
    }

    @Test
    void listsSwarmNetworksOnceWithLocalNetworks() throws Exception {
        assertThat(get("/networks")).containsOnlyOnce("front1").contains("ingress1", "\"Id\":\"b1\"");
    }

    @Test
    void describesAssignedNetworkAsManagersDo() throws Exception {
        Network.Builder network = Network.newBuilder().setId("front1");
        network.getSpecBuilder()
                .setAttachable(true)
                .getIpamBuilder()
                .addConfigsBuilder()
                .setSubnet("10.1.0.0/24")
                .setGateway("10.1.0.1");
        HostPeer peer = HostPeer.newBuilder()
                .setNodeId("n1")
                .setHostname("a")
                .putAddresses("front1", "10.1.0.7/24")
                .build();
        assigned = Optional.of(PartialStub.of(
                AssignedNetworks.class,
                Map.of(
                        "network",
                        args -> Optional.of(network.build()),
                        "peers",
                        args -> List.of(peer),
                        "nodeId",
                        args -> "n1")));

        assertThat(get("/networks/front1"))
                .contains("\"Attachable\":true", "\"Gateway\":\"10.1.0.1\"", "\"Peers\":[{\"Name\":\"a\"");
    }
}
