package org.skep.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.api.testing.FreePort;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.wireguard.WireGuard;

class DataPlaneTest {

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final FakeMachine machine = new FakeMachine();
    private final PortReservations ports = new PortReservations();
    private DataPlane plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void changesNothingWithoutNeededNetworks() throws Exception {
        plane.reconcile(map());
        plane.fullCheck(map());
        plane.quickCheck(map());
        assertThat(machine.takeCommands()).isEqualTo("nft list chains ip\nnft list chains ip6\n");
        assertThat(machine.list()).isEmpty();
    }

    @Test
    void failedNetworkFailsOnlyItsOwnTasks() throws Exception {
        machine.rejectedNetworks.add("f");
        swarm.attachable();
        plane.ensure(map(), TwoHostSwarm.INGRESS);

        machine.flush();
        assertThat(plane.verifyTaskNetworks(map(), List.of("0-ingress"))).isFalse();

        machine.flush();
        assertThatThrownBy(() -> plane.verifyTaskNetworks(map(), List.of("front")))
                .hasMessageContaining("no bridge for f");
    }

    @Test
    void writesEntriesForRemoteEndpoints() throws Exception {
        swarm.task("a", "one", 11, true);
        swarm.task("b", "two", 21, true);
        assertThat(plane.ensure(map(), TwoHostSwarm.FRONT).name()).isEqualTo("front");
        assertThat(machine.takeCommands())
                .contains("link set sb9100001 address 02:42:0a:00:01:f1\n")
                .contains("link add sv9100001 mtu 1450 type vxlan id 9100001 dstport 4789 local 192.0.2.1 ")
                .contains("fdb replace 02:42:0a:00:01:15 dev sv9100001 dst 192.0.2.2 self permanent\n")
                .contains("neigh replace 10.0.1.21 lladdr 02:42:0a:00:01:15 dev sv9100001 nud permanent\n")
                .doesNotContain("10.0.1.11 lladdr");

        swarm.networks.remove("b");
        plane.reconcile(map());
        assertThat(machine.takeCommands())
                .startsWith("fdb del 02:42:0a:00:01:15 dev sv9100001 self\n")
                .contains("conntrack -L -f ipv4 --reply-src 10.0.1.21\n")
                .doesNotContain("replace", "table");
    }

    @Test
    void cachedMapDoesNotOverwriteKernelState() throws Exception {
        swarm.web();
        swarm.task("a", "one", 11, true);
        plane.reconcile(map());
        ports.close();
        plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));
        swarm.networks.remove("a");
        machine.takeCommands();

        plane.setMapCurrent(false);
        plane.reconcile(map());
        plane.quickCheck(map());
        assertThat(machine.takeCommands()).doesNotContain("table ip skep {");

        plane.setMapCurrent(true);
        plane.reconcile(map());
        assertThat(machine.takeCommands()).contains("table ip skep {");
    }

    @Test
    void adoptsNetworkMissingFromCachedMap() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));
        SwarmNetwork front = map().networks().get("f");
        swarm.networks.remove("f");
        plane.setMapCurrent(false);
        plane.onTaskConnected(map(), "f");
        plane.reconcile(map());
        assertThat(machine.list()).containsOnlyKeys("f");

        swarm.networks.put(front);
        plane.setMapCurrent(true);
        plane.reconcile(map());
        assertThat(plane.overlays()).extracting(OverlayNetwork::name).containsExactly("front");
    }

    @Test
    void deletesUdpFlowsThatPredatePublishedPort() throws Exception {
        int port = FreePort.next();
        machine.absent.add("198.51.100.9");
        machine.setOutput(
                "conntrack -L -f ipv4 -p udp",
                flow("192.0.2.1", port, "192.0.2.1", port)
                        + flow("192.0.2.1", 9, "192.0.2.1", 9)
                        + flow("192.0.2.1", port, "10.0.0.11", 514)
                        + flow("198.51.100.9", port, "198.51.100.9", port));
        swarm.networks.put(new Service("log", "log", Map.of(), List.of(new PublishedPort(Protocol.UDP, 514, port))));
        plane.reconcile(map());
        plane.reconcile(map());
        assertThat(machine.takeCommands().lines().filter(line -> line.matches("conntrack -[LD] .*")))
                .containsExactly(
                        "conntrack -L -f ipv4",
                        "conntrack -L -f ipv4 -p udp",
                        "conntrack -D -f ipv4 -p udp --reply-src 192.0.2.1 --reply-port-src " + port);
    }

    /** Returns a flow as {@code conntrack} lists it. */
    private static String flow(String to, int port, String replySource, int replyPort) {
        return "udp      17 29 src=192.0.2.7 dst=" + to + " sport=4000 dport=" + port + " [UNREPLIED] src="
                + replySource + " dst=192.0.2.7 sport=" + replyPort + " dport=4000 mark=0 use=1\n";
    }

    @Test
    void deletesUdpFlowsToRemovedProcess() throws Exception {
        swarm.task("a", "one", 11, true);
        swarm.process("p", "two", Protocol.UDP, 31000);
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.takeCommands();
        swarm.networks.remove("p");
        plane.reconcile(map());
        assertThat(machine.takeCommands())
                .contains("conntrack -D -f ipv4 -p udp --reply-src 192.0.2.2 --reply-port-src 31000\n");
    }

    @Test
    void deletesUdpFlowsToDownHost() throws Exception {
        swarm.task("b", "two", 21, true);
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.takeCommands();
        swarm.markSecondHostDown();
        swarm.task("b", "two", 21, false);
        plane.reconcile(map());
        assertThat(machine.takeCommands())
                .as("the service has no other backend")
                .doesNotContain("conntrack ");
        for (String address : List.of("10.0.0.21", "10.0.1.21")) {
            machine.setOutput(
                    "conntrack -L -f ipv4 --reply-src " + address,
                    flow("10.0.1.2", 53, address, 53) + connection("10.0.1.2", address));
        }
        swarm.task("c", "one", 22, true);
        plane.reconcile(map());
        plane.reconcile(map());
        assertThat(machine.takeCommands().lines().filter(line -> line.startsWith("conntrack -D ")))
                .containsExactlyInAnyOrder(
                        "conntrack -D -f ipv4 -p udp --reply-src 10.0.0.21",
                        "conntrack -D -f ipv4 -p udp --reply-src 10.0.1.21");
    }

    @Test
    void deletesFlowsToTasksThatEndedWhileDaemonWasDown() throws Exception {
        swarm.attachable();
        swarm.task("b", "two", 21, true);
        machine.setOutput(
                "conntrack -L -f ipv4",
                connection("10.0.1.2", "10.0.1.21")
                        + connection("10.0.1.2", "10.0.1.22")
                        + connection("10.0.1.23", "10.0.1.23")
                        + connection("192.0.2.1", "10.0.1.65")
                        + connection("192.0.2.53", "10.0.1.241")
                        + connection("192.0.2.1", "172.17.0.2"));
        machine.setOutput("conntrack -L -f ipv4 --reply-src 10.0.1.22", connection("10.0.1.2", "10.0.1.22"));
        plane.ensure(map(), TwoHostSwarm.FRONT);
        plane.reconcile(map());
        assertThat(machine.takeCommands().lines().filter(line -> line.startsWith("conntrack -D ")))
                .containsExactly("conntrack -D -f ipv4 -p tcp --state ESTABLISHED --reply-src 10.0.1.22");
    }

    /** A new connection to another task may reuse the addresses and ports of a flow in TIME_WAIT. */
    @Test
    void keepsTimeWaitFlowsOfRemovedTask() throws Exception {
        swarm.task("b", "two", 21, true);
        plane.ensure(map(), TwoHostSwarm.FRONT);
        String open = connection("10.0.1.2", "10.0.1.21");
        machine.setOutput(
                "conntrack -L -f ipv4 --reply-src 10.0.1.21",
                open.replace("ESTABLISHED", "TIME_WAIT")
                        + open
                        + open
                        + open.replace("ESTABLISHED", "SYN_SENT")
                        + flow("10.0.1.2", 53, "10.0.1.21", 53));
        swarm.networks.remove("b");
        plane.reconcile(map());
        assertThat(machine.takeCommands().lines().filter(line -> line.startsWith("conntrack -D ")))
                .containsExactly(
                        "conntrack -D -f ipv4 -p tcp --state ESTABLISHED --reply-src 10.0.1.21",
                        "conntrack -D -f ipv4 -p tcp --state SYN_SENT --reply-src 10.0.1.21",
                        "conntrack -D -f ipv4 -p udp --reply-src 10.0.1.21");
    }

    private static String connection(String to, String replySource) {
        return "tcp      6 431999 ESTABLISHED src=10.0.1.11 dst=" + to + " sport=4000 dport=80 src=" + replySource
                + " dst=10.0.1.11 sport=80 dport=4000 [ASSURED] mark=0 use=1\n";
    }

    @Test
    void listsFlowsOnceWhenManyTasksAreRemoved() throws Exception {
        for (int i = 0; i < 100; i++) {
            swarm.task("t" + i, "two", 100 + i, true);
        }
        plane.ensure(map(), TwoHostSwarm.FRONT);
        for (int i = 0; i < 100; i++) {
            swarm.networks.remove("t" + i);
        }
        machine.takeCommands();
        machine.setOutput(
                "conntrack -L -f ipv4", connection("10.0.1.2", "10.0.1.107") + connection("10.0.1.2", "10.0.1.9"));
        plane.reconcile(map());
        assertThat(machine.takeCommands().lines().filter(line -> line.matches("conntrack -[LD] .*")))
                .containsExactly(
                        "conntrack -L -f ipv4",
                        "conntrack -D -f ipv4 -p tcp --state ESTABLISHED --reply-src 10.0.1.107");
    }

    @Test
    void keepsIngressWhilePortIsPublished() throws Exception {
        swarm.web();
        plane.reconcile(map());
        assertThat(machine.list()).containsOnlyKeys("i");
        swarm.networks.remove("web");
        plane.reconcile(map());
        assertThat(machine.list()).isEmpty();
        assertThat(machine.takeCommands()).contains("delete table ip skep\n");
    }

    @Test
    void keepsIngressWhileServiceWithoutPortsIsAttached() throws Exception {
        NetworkMap.Attachment attachment = new NetworkMap.Attachment(Optional.empty(), List.of());
        swarm.networks.put(new Service("web", "web", Map.of("i", attachment), List.of()));
        plane.reconcile(map());
        assertThat(machine.list()).containsOnlyKeys("i");
    }

    @Test
    void keepsAttachableNetworkWithoutTasks() throws Exception {
        swarm.attachable();
        plane.reconcile(map());
        assertThat(machine.list()).containsOnlyKeys("f");
        assertThat(machine.takeCommands())
                .contains("neigh replace 10.0.1.80 lladdr 02:42:0a:00:01:50 dev sv9100001 nud permanent\n")
                .contains("neigh replace 10.0.1.83 ")
                .doesNotContain("replace 10.0.1.84 ");
        plane.ensure(map(), TwoHostSwarm.FRONT);
        plane.release(map(), "f");
        assertThat(machine.list()).containsOnlyKeys("f");

        swarm.networks.remove("f");
        plane.reconcile(map());
        assertThat(machine.list()).isEmpty();
    }

    @Test
    void keepsEntriesOfContainerRange() throws Exception {
        swarm.attachable();
        swarm.container("two/c1", "two", "10.0.1.80/24");
        plane.reconcile(map());
        machine.takeCommands();
        swarm.networks.remove("two/c1");
        plane.reconcile(map());
        assertThat(machine.takeCommands()).doesNotContain("fdb del", "neigh del");
    }

    @Test
    void updatesOtherNetworksWhenEngineRejectsOne() throws Exception {
        swarm.web();
        swarm.attachable();
        machine.rejectedNetworks.add("f");
        assertThatThrownBy(() -> plane.reconcile(map())).hasMessage("no bridge for f");
        assertThat(machine.list()).containsOnlyKeys("i");
        assertThat(machine.takeCommands()).contains("goto tcp_8080");
    }

    @Test
    void updatesOtherNetworksWhenAdoptionFails() throws Exception {
        swarm.web();
        plane.ensure(map(), TwoHostSwarm.FRONT);
        ports.close();
        plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));
        machine.networksInUse.add("f");
        machine.failingCommands.add("link set sv9100001 master");
        machine.takeCommands();
        assertThatThrownBy(() -> plane.reconcile(map())).hasMessage("ip: not permitted");
        assertThat(plane.overlays()).extracting(OverlayNetwork::name).containsExactly("0-ingress");
        assertThat(machine.takeCommands()).contains("goto tcp_8080");

        machine.failingCommands.clear();
        plane.reconcile(map());
        assertThat(plane.overlays()).extracting(OverlayNetwork::name).containsExactlyInAnyOrder("0-ingress", "front");
    }

    @Test
    void removesUnusedNetworkDespiteOtherFailure() throws Exception {
        plane.ensure(map(), TwoHostSwarm.INGRESS);
        swarm.attachable();
        machine.rejectedNetworks.add("f");
        plane.release(map(), "i");
        assertThat(machine.list()).isEmpty();
    }

    @Test
    void replacesNetworkWithSameName() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        NetworkDescription next = TwoHostSwarm.description("g", "front", 9_100_002, "10.0.2.0/24");
        swarm.networks.put(new SwarmNetwork(next, false, "10.0.2.241/24", 4789));
        plane.ensure(map(), next);
        assertThat(plane.overlays()).extracting(OverlayNetwork::networkId).containsExactly("g");
        assertThat(machine.interfaceIndex("sv9100001")).isEmpty();
    }

    @Test
    void recreatesNetworkWhoseBridgeWasDeleted() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.run("", "ip", "link", "del", "sb9100001");
        plane.quickCheck(map());
        assertThat(machine.interfaceIndex("sb9100001")).isPresent();
        assertThat(plane.overlays()).extracting(OverlayNetwork::name).containsExactly("front");
    }

    @Test
    void keepsIngressAfterLastTaskStops() throws Exception {
        swarm.web();
        plane.ensure(map(), TwoHostSwarm.INGRESS);
        plane.release(map(), "i");
        assertThat(machine.list()).containsOnlyKeys("i");
    }

    @Test
    void restoresStateRemovedByAnotherProgram() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.takeCommands();
        plane.quickCheck(map());
        assertThat(machine.takeCommands())
                .isEqualTo("nft list chains ip\niptables -w -S\nrule show\nroute show table all dev sb9100001\n");
        machine.flush();
        plane.quickCheck(map());
        assertThat(machine.takeCommands()).contains("delete table ip skep\ntable ip skep {\n");
    }

    @Test
    void readsNoEntriesOfANewNetwork() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);

        assertThat(machine.takeCommands())
                .contains("fdb replace")
                .doesNotContain("fdb show", "neigh show", "addr show");
    }

    @Test
    void cleansUpAfterFailedSetup() {
        machine.failingCommands.add("link set sv9100001 master");
        assertThatThrownBy(() -> plane.ensure(map(), TwoHostSwarm.FRONT)).isInstanceOf(SkepException.class);
        assertThat(machine.list()).isEmpty();
        assertThat(machine.interfaceIndex("sv9100001")).isEmpty();
    }

    @Test
    void adoptsStateAfterRestart() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));
        swarm.networks.remove("f");
        plane.reconcile(map());
        assertThat(machine.list()).isEmpty();
        assertThat(machine.interfaceIndex("sv9100001")).isEmpty();
    }

    @Test
    void reportsNetworksInUseOnLeave() throws Exception {
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.networksInUse.add("f");
        assertThatThrownBy(plane::clear).isInstanceOf(SkepException.class).hasMessageContaining("containers");
        machine.networksInUse.clear();
        plane.clear();
        assertThat(machine.list()).isEmpty();
    }

    @Test
    void waitsForAnAddress() {
        swarm.networks.remove("f");
        assertThatThrownBy(() -> plane.ensure(map(), TwoHostSwarm.FRONT))
                .isInstanceOf(SkepException.class)
                .hasMessage("this node has no address on network front yet");
    }

    private NetworkMap map() {
        return swarm.networks.now();
    }
}
