package org.skep.overlay;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.api.testing.FakeSwarmNetworks;
import org.skep.overlay.config.OverlayNetwork;

/** A swarm of two hosts with the networks {@code ingress} and {@code front}. The first host is the local one. */
public final class TwoHostSwarm {

    static final NetworkDescription INGRESS = description("i", "ingress", 9_100_000, "10.0.0.0/24");
    public static final NetworkDescription FRONT = description("f", "front", 9_100_001, "10.0.1.0/24");

    public final FakeSwarmNetworks networks = new FakeSwarmNetworks("one");

    public TwoHostSwarm() {
        networks.put(new SwarmNetwork(INGRESS, true, "10.0.0.241/24", 4789));
        networks.put(new SwarmNetwork(FRONT, false, "10.0.1.241/24", 4789));
        networks.put(host("one", "192.0.2.1", 241));
        networks.put(host("two", "192.0.2.2", 242));
    }

    public static NetworkDescription description(String id, String name, int vni, String subnet) {
        return new NetworkDescription(
                id,
                name,
                Map.of(OverlayNetwork.VNI, String.valueOf(vni)),
                Map.of(),
                List.of(new Subnet(subnet, "", "")),
                false,
                false);
    }

    private static Host host(String id, String data, int part) {
        return new Host(
                id, "host-" + id, data, Map.of("i", "10.0.0." + part + "/24", "f", "10.0.1." + part + "/24"), "");
    }

    void markSecondHostDown() {
        Host two = networks.now().hosts().get("two");
        networks.put(new Host(
                "two", two.hostname(), two.dataAddress(), two.addresses(), "", Map.of(), Map.of(), Map.of(), true));
    }

    /** Lets standalone containers join {@code front}. */
    public void attachable() {
        networks.put(new SwarmNetwork(FRONT, false, "10.0.1.241/24", 4789, "10.0.1.64/28"));
        networks.put(new Host(
                "two", "host-two", "192.0.2.2", Map.of("f", "10.0.1.242/24"), "", Map.of("f", "10.0.1.80/30")));
    }

    /** Adds a service that publishes port 8080 and has a virtual IP on {@code front}. */
    public void web() {
        networks.put(new Service(
                "web",
                "web",
                Map.of("f", attachment("10.0.1.2/24")),
                List.of(new PublishedPort(Protocol.TCP, 80, 8080))));
    }

    public void task(String id, String node, int part, boolean serving) {
        networks.put(new Task(
                id,
                "web",
                "web.1." + id,
                id,
                node,
                Map.of("i", attachment("10.0.0." + part + "/24"), "f", attachment("10.0.1." + part + "/24")),
                List.of(),
                serving));
    }

    /** Adds a standalone container on {@code front}. */
    void container(String id, String node, String address) {
        networks.put(new Task(id, "", "name", "", node, Map.of("f", attachment(address)), List.of(), true));
    }

    /** Adds a process task, which is reachable only through a host port. */
    public void process(String id, String node, int port) {
        process(id, node, Protocol.TCP, port);
    }

    void process(String id, String node, Protocol protocol, int port) {
        networks.put(new Task(
                id,
                "web",
                "web.1." + id,
                id,
                node,
                Map.of("i", attachment("10.0.0.99/24")),
                List.of(new PublishedPort(protocol, 80, port)),
                true));
    }

    private static Attachment attachment(String address) {
        return new Attachment(Optional.of(address), List.of());
    }
}
