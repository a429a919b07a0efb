package org.skep.overlay.wireguard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.overlay.DataPlane;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.config.PortReservations;
import org.skep.overlay.host.HostSystem;

class WireGuardTest {

    private static final NetworkDescription SAFE = new NetworkDescription(
            "s",
            "safe",
            Map.of(OverlayNetwork.VNI, "9100002", "encrypted", ""),
            Map.of(),
            List.of(new Subnet("10.0.2.0/24", "", "")),
            false,
            false);
    private static final String TWO = FakeMachine.key(200);

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final FakeMachine machine = new FakeMachine();
    private final PortReservations ports = new PortReservations();
    private final List<String> announced = new ArrayList<>();
    private WireGuard wireGuard = new WireGuard(machine, announced::add);
    private DataPlane plane = new DataPlane(machine, machine, ports, wireGuard);

    WireGuardTest() {
        swarm.networks.put(new SwarmNetwork(SAFE, false, "10.0.2.241/24", 4789));
        swarm.networks.put(host("one", 1, ""));
        swarm.networks.put(host("two", 2, TWO));
    }

    private static Host host(String id, int number, String key) {
        return new Host(id, id, "192.0.2." + number, Map.of("s", "10.0.2.24" + number + "/24"), key);
    }

    @AfterEach
    void close() {
        ports.close();
    }

    @Test
    void encryptedTrafficUsesOnlyWireGuardInterface() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        assertThat(machine.takeCommands())
                .contains("link set skepwg mtu 1500 up\n")
                .contains("link add sv9100002 mtu 1390 type vxlan id 9100002 dstport 4789 local 192.0.2.1 dev skepwg ")
                .contains("fdb replace 02:42:0a:00:02:f2 dev sv9100002 dst 192.0.2.2 via skepwg self permanent\n")
                .contains("udp dport 4789 @th,96,24 { 9100002 } iifname != \"skepwg\" drop\n")
                .contains("udp dport 4789 @th,96,24 { 9100002 } oifname != \"skepwg\" drop\n");
        assertThat(machine.peers).containsExactly(Map.entry(TWO, "192.0.2.2/32"));
        assertThat(announced).containsExactly(machine.linkKey());
    }

    @Test
    void interfaceExistsOnlyWithEncryptedNetwork() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), TwoHostSwarm.FRONT);
        assertThat(machine.interfaceIndex(HostSystem.WIREGUARD_LINK)).isEmpty();
        plane.ensure(map(), SAFE);
        assertThat(machine.interfaceIndex(HostSystem.WIREGUARD_LINK)).isPresent();
        plane.release(map(), "s");
        assertThat(machine.interfaceIndex(HostSystem.WIREGUARD_LINK)).isEmpty();
    }

    @Test
    void interfaceOutlastsAnUpdateWhileTheEngineIsSlow() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), TwoHostSwarm.FRONT);
        machine.whileEngineCreates =
                () -> assertThatCode(() -> plane.reconcile(map())).doesNotThrowAnyException();

        plane.ensure(map(), SAFE);

        assertThat(machine.interfaceIndex(HostSystem.WIREGUARD_LINK)).isPresent();
    }

    @Test
    void replacesPeerKeyOnlyWithNewKey() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        swarm.networks.put(host("two", 2, FakeMachine.key(201)));
        plane.reconcile(map());
        assertThat(machine.peers).containsOnlyKeys(FakeMachine.key(201));
        swarm.networks.put(host("two", 2, ""));
        plane.reconcile(map());
        assertThat(machine.peers).containsOnlyKeys(FakeMachine.key(201));
        swarm.networks.remove("two");
        plane.reconcile(map());
        assertThat(machine.peers).isEmpty();
    }

    @Test
    void usesNewKeyOfRejoinedHost() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        for (String former : List.of("a", "two", "x", "y", "z")) {
            swarm.networks.put(host(former, 2, ""));
        }
        swarm.networks.put(host("m", 2, FakeMachine.key(201)));
        plane.reconcile(map());
        assertThat(machine.peers).containsOnlyKeys(FakeMachine.key(201));
    }

    @Test
    void keepsKeyAcrossRestartUntilInterfaceIsRecreated() throws Exception {
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        wireGuard = new WireGuard(machine, announced::add);
        plane = new DataPlane(machine, machine, ports, wireGuard);
        wireGuard.detect();
        swarm.networks.put(host("two", 2, ""));
        plane.reconcile(map());
        assertThat(announced).hasSize(2).containsOnly(machine.linkKey());
        assertThat(machine.peers).containsOnlyKeys(TWO);

        machine.run("", "ip", "link", "del", HostSystem.WIREGUARD_LINK);
        machine.run("", "ip", "link", "del", "sv9100002");
        plane.quickCheck(map());
        assertThat(announced).hasSize(3).endsWith(machine.linkKey());
        assertThat(announced.get(2)).isNotEqualTo(announced.get(0));
    }

    @Test
    void installsRenewedKeyBeforePublishingIt() throws Exception {
        wireGuard = new WireGuard(machine, key -> announced.add(key + " " + machine.linkKey()));
        plane = new DataPlane(machine, machine, ports, wireGuard);
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        wireGuard.renewKey();
        assertThat(announced).last().isEqualTo(machine.linkKey() + " " + machine.linkKey());
    }

    @Test
    void fallsBackToWireGuardGo() throws Exception {
        machine.failingCommands.add("link add skepwgtrial");
        wireGuard.detect();
        plane.ensure(map(), SAFE);
        assertThat(machine.takeCommands()).contains("setsid wireguard-go skepwg\n");
        assertThat(wireGuard.warnings()).singleElement().asString().contains("slow", "wireguard-go");
    }

    @Test
    void missingWireGuardAffectsOnlyEncryptedNetworks() throws Exception {
        machine.failingCommands.add("link add skepwgtrial");
        machine.absent.add("wireguard-go");
        wireGuard.detect();
        assertThat(announced).isEmpty();
        assertThat(wireGuard.warnings())
                .containsExactly("encrypted networks are unavailable on this host: its kernel has no WireGuard,"
                        + " and wireguard-go is missing (package wireguard-go)");
        assertThatThrownBy(() -> plane.ensure(map(), SAFE))
                .isInstanceOf(SkepException.class)
                .hasMessageStartingWith("network safe is encrypted, but this host cannot encrypt: its kernel");
        assertThat(machine.list()).isEmpty();

        // The bridge is left over from a kernel that had WireGuard.
        OverlayNetwork safe = OverlayNetwork.of(map().networks().get("s")).orElseThrow();
        machine.create(SAFE, safe, 1390);
        machine.create(
                TwoHostSwarm.FRONT, OverlayNetwork.of(map().networks().get("f")).orElseThrow(), 1450);
        plane = new DataPlane(machine, machine, ports, wireGuard);
        plane.reconcile(map());
        assertThat(plane.overlays()).extracting(OverlayNetwork::name).containsExactly("front");
        assertThat(machine.interfaceIndex("sv9100002")).isEmpty();
    }

    private NetworkMap map() {
        return swarm.networks.now();
    }
}
