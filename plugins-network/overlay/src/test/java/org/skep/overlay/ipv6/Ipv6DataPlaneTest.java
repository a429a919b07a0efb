package org.skep.overlay.ipv6;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkMap.Task;
import org.skep.overlay.DataPlane;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.wireguard.WireGuard;

class Ipv6DataPlaneTest {

    private static final NetworkDescription DUAL = TwoHostSwarm.description("d", "dual", 9_100_002, "10.0.2.0/24");

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final FakeMachine machine = new FakeMachine();
    private final PortReservations ports = new PortReservations();
    private final DataPlane plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));

    @BeforeEach
    void connect() {
        ranges("", Map.of(), "", Map.of());
        swarm.networks.put(new Service("web", "web", Map.of("d", attachment(2)), List.of()));
        task("a", "one", 11);
        task("b", "two", 21);
    }

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void neighborsUseMacDerivedFromIpv4() throws Exception {
        plane.ensure(map(), DUAL);
        assertThat(machine.takeCommands())
                .contains("link set sb9100002 type bridge nf_call_ip6tables 1\n")
                .contains("neigh replace fd00:2:0:0:0:0:0:15 lladdr 02:42:0a:00:02:15 dev sv9100002 nud permanent\n")
                .contains("neigh replace fd00:2:0:0:0:0:0:f2 lladdr 02:42:0a:00:02:f2 dev sv9100002 nud permanent\n")
                .contains("addr replace fd00:2:0:0:0:0:0:2/128 dev sb9100002 nodad noprefixroute\n")
                .doesNotContain("fd00:2:0:0:0:0:0:b lladdr");

        swarm.networks.remove("b");
        plane.reconcile(map());
        assertThat(machine.takeCommands())
                .contains("neigh del fd00:2:0:0:0:0:0:15 dev sv9100002\n")
                .contains(
                        "rule ip6 skep vip_fd00_2_0_0_0_0_0_2 dnat to numgen inc mod 1 map { 0 : fd00:2:0:0:0:0:0:b }")
                .contains("conntrack -L -f ipv6 --reply-src fd00:2:0:0:0:0:0:15\n");
    }

    @Test
    void restoresVipsRemovedByEngine() throws Exception {
        plane.ensure(map(), DUAL);
        machine.takeCommands();
        plane.reconcile(map());
        assertThat(machine.takeCommands()).isEmpty();

        machine.setOutput("ip -6 -o addr show dev sb9100002", "7: sb9100002 inet6 fd00:2::f1/64 scope global\n");
        plane.fullCheck(map());
        assertThat(machine.takeCommands())
                .contains("addr replace fd00:2:0:0:0:0:0:2/128 dev sb9100002 nodad noprefixroute\n");
    }

    @Test
    void balancesVipsRoundRobin() throws Exception {
        plane.ensure(map(), DUAL);
        assertThat(machine.takeCommands())
                .contains("table ip6 skep {\n")
                .contains("elements = { fd00:2:0:0:0:0:0:2 : goto vip_fd00_2_0_0_0_0_0_2 }")
                .contains("dnat to numgen inc mod 2 map { 0 : fd00:2:0:0:0:0:0:15, 1 : fd00:2:0:0:0:0:0:b }")
                .contains("ip6 saddr . ip6 daddr @self oifname \"sb9100002\" snat to fd00:2:0:0:0:0:0:f1");
    }

    @Test
    void reachesStandaloneContainersAtEngineAssignedMac() throws Exception {
        ranges("10.0.2.64/30", Map.of("d", "10.0.2.80/30"), "fd00:2::f:fff0/126", Map.of("d", "fd00:2::f:ffe0/126"));
        plane.reconcile(map());
        assertThat(machine.takeCommands())
                .contains("neigh replace fd00:2:0:0:0:0:f:ffe0 lladdr 02:42:0a:00:02:50 dev sv9100002 nud permanent\n")
                .contains("neigh replace fd00:2:0:0:0:0:f:ffe3 lladdr 02:42:0a:00:02:53 ")
                .doesNotContain("neigh replace fd00:2:0:0:0:0:f:ffe4 ", "neigh replace fd00:2:0:0:0:0:f:fff0 ");

        Attachment attachment =
                new Attachment(Optional.of("10.0.2.81/24"), List.of(), Optional.of("fd00:2::f:ffe0/64"));
        swarm.networks.put(new Task("two/db", "", "db", "", "two", Map.of("d", attachment), List.of(), true));
        plane.reconcile(map());
        assertThat(machine.takeCommands()).contains("neigh replace fd00:2:0:0:0:0:f:ffe0 lladdr 02:42:0a:00:02:51 ");

        plane.updateContainers(
                map(), new ContainerAddresses(Set.of(), Map.of("fd00:2::f:fff0", "02:00:00:00:00:01"), Set.of()));
        assertThat(machine.takeCommands())
                .contains("add element ip6 skep hardware { fd00:2::f:fff0 : 02:00:00:00:00:01 }");
    }

    private void ranges(String own, Map<String, String> others, String ownIpv6, Map<String, String> othersIpv6) {
        swarm.networks.put(
                new SwarmNetwork(DUAL, false, "10.0.2.241/24", 4789, own, Optional.of("fd00:2::f1/64"), ownIpv6));
        swarm.networks.put(new Host(
                "two",
                "host-two",
                "192.0.2.2",
                Map.of("d", "10.0.2.242/24"),
                "",
                others,
                Map.of("d", "fd00:2::f2/64"),
                othersIpv6,
                false));
    }

    @Test
    void reportsDisabledIpv6() {
        machine.absent.add("/proc/net/if_inet6");
        assertThatThrownBy(() -> plane.ensure(map(), DUAL))
                .isInstanceOf(SkepException.class)
                .hasMessage("network dual uses IPv6, which is disabled in this host's kernel");
        assertThat(machine.list()).isEmpty();
    }

    @Test
    void skipsAttachableNetworkWhenIpv6IsDisabled() throws Exception {
        machine.absent.add("/proc/net/if_inet6");
        ranges("10.0.2.64/30", Map.of(), "fd00:2::f:fff0/126", Map.of());
        plane.reconcile(map());
        assertThat(machine.list()).isEmpty();
        assertThat(plane.warnings())
                .contains("IPv6 networks such as dual are unavailable on this host: IPv6 is disabled in the kernel");

        swarm.networks.remove("d");
        plane.reconcile(map());
        assertThat(plane.warnings()).noneMatch(line -> line.contains("IPv6"));
    }

    @Test
    void deletesFlowsToTasksThatEndedWhileDaemonWasDown() throws Exception {
        machine.setOutput(
                "conntrack -L -f ipv6",
                "tcp 6 300 ESTABLISHED src=fd00:2::b dst=fd00:2::2 sport=4000 dport=80 src=fd00:2::15 dst=fd00:2::b use=1\n"
                        + "tcp 6 300 ESTABLISHED src=fd00:2::b dst=fd00:2::2 sport=4001 dport=80 src=fd00:2::16 dst=fd00:2::b use=1\n");
        machine.setOutput(
                "conntrack -L -f ipv6 --reply-src fd00:2:0:0:0:0:0:16",
                "tcp 6 300 ESTABLISHED src=fd00:2::b dst=fd00:2::2 sport=4001 dport=80 src=fd00:2::16 dst=fd00:2::b use=1\n");
        plane.ensure(map(), DUAL);
        assertThat(machine.takeCommands().lines().filter(line -> line.startsWith("conntrack -D ")))
                .containsExactly("conntrack -D -f ipv6 -p tcp --state ESTABLISHED --reply-src fd00:2:0:0:0:0:0:16");
    }

    private void task(String id, String node, int part) {
        swarm.networks.put(
                new Task(id, "web", "web.1." + id, id, node, Map.of("d", attachment(part)), List.of(), true));
    }

    private static Attachment attachment(int part) {
        return new Attachment(
                Optional.of("10.0.2." + part + "/24"),
                List.of(),
                Optional.of("fd00:2::" + Integer.toHexString(part) + "/64"));
    }

    private NetworkMap map() {
        return swarm.networks.now();
    }
}
