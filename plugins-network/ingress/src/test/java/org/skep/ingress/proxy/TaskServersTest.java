package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.runtime.PublishedPort;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.Site;

class TaskServersTest {

    private static final Site.Binding BINDING = new Site.Binding("web", "web", RouteParser.parse("a.test:80"));

    private static NetworkMap.Task task(String id, String nodeId, boolean serving, List<PublishedPort> hostPorts) {
        NetworkMap.Attachment attachment = new NetworkMap.Attachment(Optional.of("10.0.0.5/16"), List.of());
        return new NetworkMap.Task(id, "web", id, id, nodeId, Map.of("i", attachment), hostPorts, serving);
    }

    private static NetworkMap map() {
        NetworkDescription ingress =
                new NetworkDescription("i", "ingress", Map.of(), Map.of(), List.of(), false, false);
        List<PublishedPort> hostPorts = List.of(new PublishedPort(PublishedPort.Protocol.TCP, 80, 31000));
        return new NetworkMap(
                "good",
                Map.of("i", new NetworkMap.SwarmNetwork(ingress, true, "10.0.0.2/16", 4789)),
                Map.of(
                        "good", new NetworkMap.Host("good", "good", "192.0.2.1", Map.of(), ""),
                        "bad", new NetworkMap.Host("bad", "bad", "192.0.2.2; show env", Map.of(), "")),
                Map.of(),
                Map.of(
                        "container", task("container", "good", true, List.of()),
                        "stopping", task("stopping", "good", false, List.of()),
                        "process", task("process", "good", true, hostPorts),
                        "invalid", task("invalid", "bad", true, hostPorts)));
    }

    @Test
    void usesOverlayAddressesAndHostPortsOfServingTasks() {
        TaskServers servers = new TaskServers(map(), Optional.of("169.254.51.1"), Map.of());

        assertThat(servers.of(BINDING))
                .containsExactlyInAnyOrder(
                        new Server("container", "10.0.0.5", 80, "169.254.51.1", false),
                        new Server("process", "192.0.2.1", 31000, "", false));
        assertThat(servers.hasUnreachableTask("web")).isFalse();
    }

    @Test
    void hostWithoutOverlayNetworksReachesOnlyHostPorts() {
        TaskServers servers = new TaskServers(map(), Optional.empty(), Map.of());

        assertThat(servers.of(BINDING)).extracting(Server::taskId).containsExactly("process");
        assertThat(servers.hasUnreachableTask("web")).isTrue();
    }

    @Test
    void onlyContainersOnOtherNodesAreReachedAcrossTheOverlay() {
        NetworkMap map = map();
        NetworkMap otherMap = new NetworkMap("other", map.networks(), map.hosts(), map.services(), map.tasks());
        TaskServers local = new TaskServers(map, Optional.of("169.254.51.1"), Map.of());
        TaskServers other = new TaskServers(otherMap, Optional.of("169.254.51.1"), Map.of());

        assertThat(local.of(BINDING)).hasSize(2).noneMatch(local::crossesOverlay);
        assertThat(other.of(BINDING))
                .filteredOn(other::crossesOverlay)
                .extracting(Server::taskId)
                .containsExactly("container");
    }
}
