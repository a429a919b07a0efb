package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.testing.FakeSwarmNetworks;
import org.skep.api.testing.FreePort;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.Site;

class TcpTargetProbeTest {

    private static final Site.Binding WEB = new Site.Binding("web", "web", RouteParser.parse("a.test:80"));
    private static final Site.Binding API = new Site.Binding("api", "api", RouteParser.parse("b.test:80"));

    private final FakeSwarmNetworks networks = new FakeSwarmNetworks("node");
    private final TcpTargetProbe probe = new TcpTargetProbe();

    @BeforeEach
    void start() {
        String loopback = InetAddress.getLoopbackAddress().getHostAddress();
        networks.put(new NetworkMap.Host("node", "node", loopback, Map.of(), ""));
        probe.bindNetworks(networks);
    }

    private void addClosedTask(String id, String serviceId) throws IOException {
        PublishedPort port = new PublishedPort(PublishedPort.Protocol.TCP, 80, FreePort.next());
        networks.put(new NetworkMap.Task(id, serviceId, id, id, "node", Map.of(), List.of(port), true));
    }

    @Test
    void reportsARouteUntilOneOfItsTasksAcceptsConnections() throws IOException {
        addClosedTask("web1", "web");
        addClosedTask("web2", "web");
        addClosedTask("api1", "api");
        assertThat(probe.findClosed(List.of(WEB, API))).containsExactlyInAnyOrder(WEB, API);

        try (EchoTask task = new EchoTask("web3")) {
            networks.put(task.asTaskOf("web"));

            assertThat(probe.findClosed(List.of(WEB, API))).containsExactly(API);
        }
    }

    @Test
    void ignoresRedirectsAndRoutesWithoutTasks() throws IOException {
        addClosedTask("web1", "web");
        Site.Binding redirect = new Site.Binding("web", "web", RouteParser.parse("www.a.test,redirect=a.test"));

        assertThat(probe.findClosed(List.of(redirect, API))).isEmpty();
    }

    @Test
    void reportsEachTaskWhoseRoutePortIsClosed() throws IOException {
        try (EchoTask task = new EchoTask("open")) {
            Map<String, List<PublishedPort>> ports = Map.of(
                    "open",
                    task.asTaskOf("web").hostPorts(),
                    "closed",
                    List.of(new PublishedPort(PublishedPort.Protocol.TCP, 80, FreePort.next())));
            ports.forEach((id, published) -> networks.put(new NetworkMap.Task(
                    id, "web", id, id, "node", Map.of(), published, true, List.of(), false, List.of(80))));

            assertThat(probe.findClosedPorts(List.of("open", "closed", "gone"))).isEqualTo(Map.of("closed", 80));
            assertThat(probe.allListen(List.of("open"))).isTrue();
            assertThat(probe.allListen(List.of("open", "closed"))).isFalse();
            assertThat(probe.allListen(List.of("open", "unknown"))).isFalse();
        }
    }
}
