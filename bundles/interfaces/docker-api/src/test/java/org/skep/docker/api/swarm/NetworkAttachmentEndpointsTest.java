package org.skep.docker.api.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.network.ContainerNetworks;
import org.skep.api.network.NetworkDescription;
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
import org.skep.protocol.control.ControlGrpc;
import org.skep.shell.budget.MemoryBudget;

class NetworkAttachmentEndpointsTest {

    private static final Network OPEN = network("open", true);
    private static final Network CLOSED = network("closed", false);

    private final StringBuilder done = new StringBuilder();
    private final ApiRouter routes = new ApiRouter();

    NetworkAttachmentEndpointsTest() {
        FakeLeader leader = new FakeLeader()
                .on(
                        ControlGrpc.getGetNetworkMethod(),
                        request -> Arrays.asList("open", "open1").contains(request.getReference()) ? OPEN : CLOSED);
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
        ContainerNetworks engine = PartialStub.of(
                ContainerNetworks.class, Map.of("connect", this::recordCall, "disconnect", this::recordCall));
        new NetworkAttachmentEndpoints(new NetworkEndpoints(
                        new StubControl(leader),
                        new ManagerRoleGuard(
                                PartialStub.of(SwarmLifecycle.class, Map.of("membership", args -> status))),
                        new LocalEngineClient(() -> null),
                        () -> engine,
                        Optional::empty,
                        new ReadHandlers(new MemoryBudget())))
                .register(routes);
    }

    private Object recordCall(Object... args) {
        done.append(((NetworkDescription) args[0]).name());
        Arrays.stream(args).skip(1).forEach(arg -> done.append(' ').append(arg));
        return null;
    }

    private static Network network(String name, boolean attachable) {
        Network.Builder network = Network.newBuilder().setId(name + "1").setSpansSwarm(true);
        network.getSpecBuilder()
                .setAttachable(attachable)
                .getAnnotationsBuilder()
                .setName(name);
        network.getDriverStateBuilder().setName("overlay");
        return network.build();
    }

    private int post(String path, String body) throws Exception {
        RecordingExchange asked = new RecordingExchange(Role.OPERATOR, "POST", path, body);
        routes.dispatch(new DefaultHeadersExchange(asked, Map.of()), ApiPath.of(path));
        return asked.status;
    }

    @Test
    void connectsContainersOnlyToAttachableNetworks() throws Exception {
        String wanted = "{\"Container\":\"c1\",\"EndpointConfig\":{\"Aliases\":[\"db\"],"
                + "\"IPAMConfig\":{\"IPv4Address\":\"10.0.1.9\",\"IPv6Address\":\"fd20::9\"}}}";
        assertThat(post("/networks/open1/connect", wanted)).isEqualTo(200);
        assertThat(done).hasToString("open overlay c1 [10.0.1.9, fd20::9] [db]");
        assertThatThrownBy(() -> post("/networks/closed/connect", wanted))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("not manually attachable");
    }

    @Test
    void disconnectsContainers() throws Exception {
        assertThat(post("/networks/open/disconnect", "{\"Container\":\"c1\",\"Force\":true}"))
                .isEqualTo(200);
        assertThat(done).hasToString("open c1 true");
    }
}
