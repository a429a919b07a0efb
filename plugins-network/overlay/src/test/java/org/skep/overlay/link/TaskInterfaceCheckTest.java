package org.skep.overlay.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.overlay.FakeMachine;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.Sandboxes.Endpoint;
import org.skep.overlay.host.Sandboxes.Sandbox;

/** The fake machine does not apply repairs, so each fault remains. */
class TaskInterfaceCheckTest {

    private static final String RIGHT_MAC = "02:42:0a:00:01:0b";
    private static final String RANDOM_MAC = "9e:11:22:33:44:55";
    private static final String INGRESS_GATEWAY = "10.0.0.241";

    private final FakeMachine machine = new FakeMachine();
    private final TaskInterfaceCheck interfaces = new TaskInterfaceCheck(machine, machine);
    private final Map<String, SwarmNetwork> networks =
            new TwoHostSwarm().networks.now().networks();
    private final OverlayNetwork front = OverlayNetwork.of(networks.get("f")).orElseThrow();
    private final List<OverlayNetwork> overlays =
            List.of(OverlayNetwork.of(networks.get("i")).orElseThrow(), front);

    @Test
    void changesNothingInATaskThatIsSetUpCorrectly() throws Exception {
        task(RIGHT_MAC, INGRESS_GATEWAY);
        interfaces.repair("web.1.a", overlays);
        assertThat(interfaces.faults(front, overlays)).isEmpty();
        assertThat(machine.takeCommands()).doesNotContain(" set ", " replace ");
    }

    @Test
    void failsATaskWhoseMacAddressStaysWrong() {
        task(RANDOM_MAC, INGRESS_GATEWAY);
        assertThatThrownBy(() -> interfaces.repair("web.1.a", overlays))
                .hasMessageContaining("its MAC address on network front is " + RANDOM_MAC + " instead of " + RIGHT_MAC);
        assertThat(machine.takeCommands()).contains("link set dev eth1 address " + RIGHT_MAC + "\n");
    }

    @Test
    void failsATaskWhoseDefaultRouteStaysOnAnotherNetwork() {
        task(RIGHT_MAC, "10.0.1.241");
        assertThatThrownBy(() -> interfaces.repair("web.1.a", overlays))
                .hasMessageContaining("its default route uses 10.0.1.241 instead of " + INGRESS_GATEWAY);
        assertThat(machine.takeCommands()).contains("route replace default via 10.0.0.241 dev eth0\n");
    }

    @Test
    void onlyReportsADefaultRouteThatTheTaskChose() throws Exception {
        task(RIGHT_MAC, "10.8.0.1");
        interfaces.repair("web.1.a", overlays);
        assertThat(machine.takeCommands()).doesNotContain("route replace");
        assertThat(interfaces.faults(front, overlays))
                .singleElement()
                .asString()
                .startsWith("task web.1.a: its default route uses 10.8.0.1");
    }

    @Test
    void usesTheEnginesReportIfTheNamespaceCannotBeEntered() {
        task(RANDOM_MAC, INGRESS_GATEWAY);
        machine.absent.add("nsenter");
        assertThatThrownBy(() -> interfaces.repair("web.1.a", overlays)).hasMessageContaining(RANDOM_MAC);
        assertThat(interfaces.warnings()).singleElement().asString().endsWith("nsenter: not found");
    }

    @Test
    void acceptsATaskThatHasExited() throws Exception {
        interfaces.repair("job.1.a", overlays);
        assertThat(machine.takeCommands()).isEmpty();
    }

    private void task(String frontMac, String gateway) {
        machine.sandboxes.put(
                "web.1.a",
                new Sandbox(
                        "web.1.a",
                        Optional.of(Path.of("/ns")),
                        Map.of(
                                "0-ingress",
                                        new Endpoint(Cidr.parseIpv4("10.0.0.11").orElseThrow(), "02:42:0a:00:00:0b"),
                                "front",
                                        new Endpoint(Cidr.parseIpv4("10.0.1.11").orElseThrow(), frontMac)),
                        Set.of(INGRESS_GATEWAY, "10.0.1.241")));
        machine.setOutput("nsenter --net=/ns /bin/ip -o -batch -", """
                2: eth0@if9: <BROADCAST,UP> mtu 1450 \\    link/ether 02:42:0a:00:00:0b brd ff:ff:ff:ff:ff:ff
                3: eth1@if10: <BROADCAST,UP> mtu 1450 \\    link/ether %s brd ff:ff:ff:ff:ff:ff
                2: eth0    inet 10.0.0.11/24 brd 10.0.0.255 scope global eth0
                3: eth1    inet 10.0.1.11/24 brd 10.0.1.255 scope global eth1
                default via %s dev eth0
                """.formatted(frontMac, gateway));
    }
}
