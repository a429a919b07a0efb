package org.skep.api.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;

/**
 * The additional contract tests for overlay network drivers. {@link #network} must add each network to {@link #swarm},
 * with an address for this host.
 */
public abstract class SwarmNetworkDriverContract extends NetworkDriverContract {

    /** Returns the topology that the driver under test reads. */
    protected abstract FakeSwarmNetworks swarm();

    @Test
    void spansTheSwarm() {
        assertThat(driver().spansSwarm()).isTrue();
    }

    @Test
    void acceptsConnectedNotification() throws Exception {
        NetworkDescription network = network();
        driver().ensure(network);
        driver().connected(network, "task1");
        driver().connected(network, "task1");
        driver().release(network);
        driver().connected(network, "task1");
    }

    /** The topology may refer to networks that this host is not attached to. */
    @Test
    void toleratesReferencesToUnknownNetworks() throws Exception {
        NetworkDescription network = network();
        String name = driver().ensure(network);
        Map<String, Attachment> networks = Map.of(
                network.id(),
                new Attachment(Optional.empty(), List.of("www")),
                "elsewhere",
                new Attachment(Optional.of("10.255.0.9/24"), List.of()));
        List<PublishedPort> ports = List.of(new PublishedPort(Protocol.UDP, 53, 5353));
        swarm().put(new Host("other", "beta", "", Map.of("elsewhere", "10.255.0.2/24"), ""));
        swarm().put(new Service("service1", "web", networks, ports));
        swarm().put(new Task("task1", "service1", "web.1.task1", "", "unheard-of", networks, ports, true));
        assertThat(driver().ensure(network)).isEqualTo(name);
        assertThat(driver().nameServers(network)).allMatch(address -> address.matches("[0-9a-f.:]+"));

        List.of("task1", "service1", "other").forEach(swarm()::remove);
        assertThat(driver().ensure(network)).isEqualTo(name);
        driver().release(network);
    }

    @Test
    void checksNoPeersWhenAloneOnNetwork() throws Exception {
        NetworkDescription network = network();
        driver().ensure(network);
        assertThat(driver().check(network)).isEmpty();
        driver().release(network);
    }

    @Test
    void releasesNetworkMissingFromTopology() throws Exception {
        NetworkDriver driver = driver();
        NetworkDescription network = network();
        driver.ensure(network);
        swarm().remove(network.id());
        driver.release(network);
        assertThat(driver.nameServers(network)).isEmpty();
    }
}
