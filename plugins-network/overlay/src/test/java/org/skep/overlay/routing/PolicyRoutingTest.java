package org.skep.overlay.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkMap;
import org.skep.overlay.DataPlane;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.wireguard.WireGuard;

/** The routes and kernel settings of a host with overlay networks. */
class PolicyRoutingTest {

    private static final Path LIMIT = Path.of("/proc/sys/net/ipv4/neigh/default/gc_thresh3");
    private static final Path IPV6_LIMIT = Path.of("/proc/sys/net/ipv6/neigh/default/gc_thresh3");

    private final NetworkMap map = new TwoHostSwarm().networks.now();
    private final FakeMachine machine = new FakeMachine();
    private final PortReservations ports = new PortReservations();
    private final DataPlane plane = new DataPlane(machine, machine, ports, new WireGuard(machine, key -> {}));

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void movesRoutesOnlyAfterPacketsAreMarkedForTheSeparateTable() throws Exception {
        machine.run("link add sv9100001 type vxlan\n", "ip", "-batch", "-");
        plane.ensure(map, TwoHostSwarm.FRONT);
        assertThat(machine.takeCommands())
                .containsSubsequence(
                        "chain mark_in",
                        "conntrack -U -f ipv4 -s 10.0.1.0/24",
                        "rule add pref 5100 fwmark 0x1000000/0x1000000 table 5100",
                        "route replace 10.0.1.0/24 dev sb9100001 table 5100\n",
                        "route flush table local dev sb9100001\n",
                        "route flush table main dev sb9100001");
        assertThat(plane.findDrift()).isEmpty();
    }

    @Test
    void reportsAndRepairsWhatAnotherProgramChanges() throws Exception {
        plane.ensure(map, TwoHostSwarm.FRONT);
        machine.routes().removeIf(line -> line.startsWith("5100:"));
        machine.routes().add("10.0.1.0/24 proto kernel scope link src 10.0.1.241");
        assertThat(plane.findDrift())
                .containsExactly(
                        "routing rule 5100 is missing", "the host's own routing tables have a route to 10.0.1.0/24");
        plane.quickCheck(map);
        assertThat(plane.findDrift()).isEmpty();
    }

    /** As after a reboot while the managers are unreachable. */
    @Test
    void repairsItsOwnRulesWithoutManagers() throws Exception {
        plane.setMapCurrent(false);
        plane.ensure(map, TwoHostSwarm.FRONT);
        machine.routes().removeIf(line -> line.startsWith("5100:"));
        plane.quickCheck(map);
        assertThat(machine.routes()).anyMatch(line -> line.startsWith("5100:"));
    }

    @Test
    void reportsAChainThatWasFlushed() throws Exception {
        plane.ensure(map, TwoHostSwarm.FRONT);
        machine.setOutput("nft -a list table ip skep", "table ip skep { # handle 1\n");
        assertThat(plane.findDrift()).singleElement().asString().startsWith("rules are missing from chain ");
    }

    @Test
    void leavesNoRuleBehind() throws Exception {
        plane.ensure(map, TwoHostSwarm.FRONT);
        plane.release(map, "f");
        assertThat(machine.routes()).noneMatch(line -> line.contains("lookup"));
        assertThat(machine.interfaceIndex(PolicyRouting.LINK)).isEmpty();
    }

    @Test
    void raisesNeighborLimitsAndNeverLowersThem() throws Exception {
        machine.settings.put(LIMIT, "1024");
        machine.settings.put(IPV6_LIMIT, "100000");
        plane.ensure(map, TwoHostSwarm.FRONT);
        assertThat(machine.settings).containsEntry(LIMIT, "65536").containsEntry(IPV6_LIMIT, "100000");
    }

    @Test
    void warnsOfNeighborLimitThatCannotBeRaised() throws Exception {
        machine.settings.put(LIMIT, "1024");
        machine.failingCommands.add(LIMIT.toString());
        plane.ensure(map, TwoHostSwarm.FRONT);
        assertThat(plane.warnings()).anyMatch(line -> line.contains("gc_thresh3: read-only file system"));
    }

    @Test
    void warnsOfAnEngineFirewallWithoutDockerUser() throws Exception {
        machine.settings.put(Path.of("/proc/net/ip_tables_names"), "nat\nfilter");
        machine.setOutput("iptables --version", "iptables v1.8.9 (nf_tables)");
        plane.ensure(map, TwoHostSwarm.FRONT);
        assertThat(plane.warnings()).anyMatch(line -> line.contains("iptables-legacy"));
    }
}
