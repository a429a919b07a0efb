package org.skep.overlay.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.overlay.DnsServerBinding;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.ContainerAddresses;
import org.skep.overlay.config.ContainerAddresses.DnsClient;
import org.skep.overlay.config.DataPlaneConfig;
import org.skep.overlay.config.IngressPort;
import org.skep.overlay.config.OverlayNetwork;

class Ipv4RulesTest {

    private static final Set<IngressPort> RESERVED = Set.of(new IngressPort(Protocol.TCP, 8080));

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final ServiceRulesCache services = new ServiceRulesCache();
    private ContainerAddresses containers = ContainerAddresses.NONE;

    @Test
    void routesVipsAndPublishedPortsToServingTasks() {
        swarm.web();
        swarm.task("a", "one", 11, true);
        swarm.task("b", "two", 21, true);
        swarm.task("c", "two", 22, false);
        assertThat(rules().replaceScript())
                .contains("elements = { 10.0.1.2 : goto vip_10_0_1_2 }")
                .contains("dnat to numgen inc mod 2 map { 0 : 10.0.1.11, 1 : 10.0.1.21 }")
                .contains("elements = { tcp . 8080 : goto tcp_8080 }")
                .contains("dnat ip addr . port to numgen inc mod 2 map { 0 : 10.0.0.11 . 80, 1 : 10.0.0.21 . 80 }");
    }

    @Test
    void ingressNetworkPassesOnlyExposedPorts() {
        swarm.web();
        swarm.task("a", "one", 11, true);
        swarm.task("c", "two", 22, false);

        assertThat(rules().collections().get("exposed").values())
                .containsOnlyKeys("10.0.0.11 . tcp . 80", "10.0.0.22 . tcp . 80");
        assertThat(rules().chains().get("between_tasks").rules()).endsWith("drop");
    }

    @Test
    void vipIsReachableOnlyFromItsNetwork() {
        swarm.web();
        assertThat(rules().collections().get("reach").values()).containsOnlyKeys("\"sb9100001\" . 10.0.1.2");
    }

    @Test
    void identifiesPeersByIngressAddress() {
        assertThat(rules().collections().get("peer_mark").values())
                .containsEntry("02:42:0a:00:00:f2", "0x005100f2")
                .hasSize(2);
        assertThat(rules().collections().get("nodes").values()).containsOnlyKeys("192.0.2.1", "192.0.2.2");
    }

    @Test
    void failsOverDnsToOtherHosts() {
        NftablesTable rules = rules();
        assertThat(rules.collections().get("lookups").values())
                .containsEntry("\"sb9100001\" . 10.0.1.241", "goto names_9100001");
        assertThat(rules.chains().get("names_9100001").rules())
                .containsExactly(
                        "meta mark & 0x1000000 != 0 meta l4proto { tcp, udp } dnat to numgen inc mod 1 map { 0 : 10.0.1.242 }",
                        "meta mark & 0x1000000 != 0 meta l4proto { tcp, udp } dnat to 10.0.1.242",
                        "meta l4proto { tcp, udp } dnat to 169.254.51.1:2353");
        assertThat(rules.chains().get("dns_restore").rules())
                .first()
                .asString()
                .endsWith("!= 0 ct original zone set 53");
        assertThat(rules.replaceScript()).doesNotContain("socket");
    }

    @Test
    void redirectsDnsOfStandaloneContainers() {
        assertThat(rules().chains().get("pre").rules()).noneMatch(rule -> rule.contains("192.0.2.53"));
        swarm.attachable();
        assertThat(rules().chains().get("pre").rules())
                .first()
                .isEqualTo("iifname \"sb9100001\" ip saddr 10.0.1.64/28 ip daddr { 192.0.2.53 }"
                        + " meta l4proto { tcp, udp } th dport 53 dnat to 169.254.51.1:2353");

        containers = new ContainerAddresses(
                Set.of(new DnsClient("172.17.0.2", "10.0.1.65")), Map.of("10.0.1.65", "02:00:00:00:00:01"), Set.of());
        assertThat(rules().collections().get("hardware").values()).containsEntry("10.0.1.65", "02:00:00:00:00:01");
        assertThat(rules().chains().get("pre").rules()).anyMatch(rule -> rule.startsWith("ip saddr 172.17.0.2 "));
        assertThat(rules().chains().get("arrived").rules())
                .singleElement()
                .asString()
                .endsWith(" snat to 10.0.1.65");
    }

    @Test
    void appliesSnatOnlyToUnreachableClients() {
        swarm.web();
        swarm.task("b", "two", 21, true);
        assertThat(rules().chains().get("post").rules())
                .contains("ct mark & 0x1000000 == 0 ct status dnat ip saddr { 10.0.0.0/24, 10.0.1.0/24, 127.0.0.0/8 }"
                        + " oifname \"sb9100000\" snat to 10.0.0.241");
    }

    @Test
    void ignoresHostsOwnConnectionsToVip() {
        swarm.web();
        assertThat(rules().chains().get("output").rules())
                .filteredOn(rule -> rule.contains("@vips"))
                .singleElement()
                .asString()
                .startsWith("ip saddr 169.254.51.1 ");
    }

    @Test
    void ignoresUnreservedPort() {
        swarm.web();
        swarm.task("a", "one", 11, true);
        assertThat(rules(Set.of()).replaceScript()).doesNotContain("8080");
    }

    @Test
    void routesToProcessesThroughHostPorts() {
        swarm.web();
        swarm.process("p", "two", 31000);
        NftablesTable rules = rules();
        assertThat(rules.chains().get("tcp_8080").rules())
                .satisfiesExactly(
                        rule -> assertThat(rule).contains("192.0.2.2 . 31000"),
                        fallback -> assertThat(fallback).endsWith("dnat to 192.0.2.2:31000"));
        assertThat(rules.collections().get("outside").values()).containsOnlyKeys("192.0.2.2 . tcp . 31000");
    }

    @Test
    void dropsUdpWithoutBackends() {
        Set<IngressPort> held = Set.of(new IngressPort(Protocol.UDP, 8125), new IngressPort(Protocol.UDP, 53));
        swarm.networks.put(new Service(
                "web",
                "web",
                Map.of(),
                List.of(new PublishedPort(Protocol.UDP, 80, 8125), new PublishedPort(Protocol.UDP, 81, 53))));
        assertThat(rules(held).chains().get("udp_8125").rules()).containsExactly("drop");
        assertThat(rules(held).chains().get("udp_53").rules()).isEmpty();

        swarm.task("a", "one", 11, true);
        assertThat(rules(held).chains().get("udp_8125").rules())
                .containsExactly(
                        "meta l4proto udp dnat ip addr . port to numgen inc mod 1 map { 0 : 10.0.0.11 . 80 }",
                        "meta l4proto udp dnat to 10.0.0.11:80");
    }

    /** Each further rule slows down all traffic of the host. */
    @Test
    void keepsTheChainsThatEveryPacketPassesShort() {
        swarm.web();
        swarm.task("a", "one", 11, true);
        assertThat(rules().chains().values().stream()
                        .filter(chain -> chain.hook().matches("type (filter|route) .*"))
                        .flatMap(chain -> chain.rules().stream()))
                .hasSizeLessThanOrEqualTo(19);
    }

    @Test
    void looksUpProxiedPortsOnlyIfThereAreAny() {
        assertThat(rules().chains().get("mark_out").rules()).noneMatch(rule -> rule.contains("@proxied"));
        containers = new ContainerAddresses(Set.of(), Map.of(), Set.of("10.0.1.65 . tcp . 80"));
        assertThat(rules().chains().get("mark_out").rules()).anyMatch(rule -> rule.contains("@proxied"));
    }

    @Test
    void updateContainsOnlyChanges() {
        swarm.web();
        swarm.task("a", "one", 11, true);
        NftablesTable before = rules();
        assertThat(rules().updateScript(before)).isEmpty();
        swarm.task("b", "two", 21, true);
        assertThat(rules().updateScript(before)).isEqualTo("""
                flush chain ip skep tcp_8080
                add rule ip skep tcp_8080 meta l4proto tcp dnat ip addr . port to numgen inc mod 2 map { 0 : 10.0.0.11 . 80, 1 : 10.0.0.21 . 80 }
                add rule ip skep tcp_8080 meta l4proto tcp dnat to 10.0.0.11:80
                flush chain ip skep vip_10_0_1_2
                add rule ip skep vip_10_0_1_2 dnat to numgen inc mod 2 map { 0 : 10.0.1.11, 1 : 10.0.1.21 }
                add rule ip skep vip_10_0_1_2 dnat to 10.0.1.11
                add element ip skep exposed { 10.0.0.21 . tcp . 80 }
                """);
    }

    @Test
    void removesRulesOfRemovedService() {
        NftablesTable without = rules();
        swarm.web();
        assertThat(without.updateScript(rules()))
                .contains("delete element ip skep vips { 10.0.1.2 }\n")
                .endsWith("flush chain ip skep vip_10_0_1_2\ndelete chain ip skep vip_10_0_1_2\n");
    }

    private NftablesTable rules() {
        return rules(RESERVED);
    }

    private NftablesTable rules(Set<IngressPort> held) {
        DataPlaneConfig setting = DataPlaneConfig.of(
                swarm.networks.now(), overlays(), held, List.of("192.0.2.53"), DnsServerBinding.PORT, containers);
        return Ipv4Rules.of(setting, services.update(swarm.networks.now(), setting));
    }

    private List<OverlayNetwork> overlays() {
        return swarm.networks.now().networks().values().stream()
                .map(network -> OverlayNetwork.of(network).orElseThrow())
                .toList();
    }
}
