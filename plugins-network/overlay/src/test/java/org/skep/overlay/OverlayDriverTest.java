package org.skep.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.network.HostNetworking;
import org.skep.api.network.NameServer;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.testing.FakeSwarmNetworks;
import org.skep.api.testing.SwarmNetworkDriverContract;
import org.skep.api.testing.TestAuthority;
import org.skep.api.testing.TestCredentials;
import org.skep.overlay.check.HostSupportCheck;
import org.skep.overlay.wireguard.WireGuardKeyPublisher;

class OverlayDriverTest extends SwarmNetworkDriverContract {

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final FakeMachine machine = new FakeMachine();
    private final HostSupportCheck check = new HostSupportCheck(null, machine, "root");
    private final Set<HostNetworking> published = ConcurrentHashMap.newKeySet();
    private final WireGuardKeyPublisher keys = new WireGuardKeyPublisher(networking -> {
        published.add(networking);
        return () -> published.remove(networking);
    });
    private final AtomicInteger number = new AtomicInteger(10);
    private OverlayDriver driver = start();

    private OverlayDriver start() {
        OverlayDriver started = new OverlayDriver(machine, machine, machine, machine, check, keys);
        started.setSwarm(swarm.networks);
        started.start();
        return started;
    }

    @Override
    protected NetworkDriver driver() {
        return driver;
    }

    @Override
    protected NetworkDriver restarted() {
        close();
        driver = start();
        return driver;
    }

    @Override
    protected FakeSwarmNetworks swarm() {
        return swarm.networks;
    }

    @Override
    protected synchronized NetworkDescription network() {
        int next = number.incrementAndGet();
        NetworkDescription network =
                TwoHostSwarm.description("n" + next, "net" + next, 9_000_000 + next, "10.0." + next + ".0/24");
        swarm.networks.put(new SwarmNetwork(network, false, "10.0." + next + ".241/24", 4789));
        return network;
    }

    @AfterEach
    void close() {
        try {
            driver.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void servesDnsOnItsNetworks() throws Exception {
        Set<InetAddress> listening = ConcurrentHashMap.newKeySet();
        driver.ensure(TwoHostSwarm.FRONT);
        assertThat(driver.nameServers(TwoHostSwarm.FRONT)).isEmpty();
        driver.setNameServer(address -> {
            listening.add(address);
            return () -> listening.remove(address);
        });
        eventually(
                "the DNS server is listening",
                () -> driver.nameServers(TwoHostSwarm.FRONT).equals(List.of("10.0.1.241")));
        driver.release(TwoHostSwarm.FRONT);
        assertThat(listening).isEmpty();
    }

    @Test
    void watchesTheEngineOnlyWhileTheHostHasANetwork() throws Exception {
        eventually("the first map is applied", swarm.networks::isApplied);
        assertThat(machine.subscriptions()).isZero();

        driver.ensure(TwoHostSwarm.FRONT);
        assertThat(machine.subscriptions()).isOne();

        driver.release(TwoHostSwarm.FRONT);
        assertThat(machine.subscriptions()).isZero();
    }

    @Test
    void updatesTheLoadBalancerWhileTheEngineHangs() throws Exception {
        NetworkDescription unused = network();
        driver.ensure(TwoHostSwarm.FRONT);
        driver.ensure(unused);
        machine.engineResponds = new CompletableFuture<>();
        int calls = machine.listCalls.get();
        CompletableFuture<Void> release = CompletableFuture.runAsync(() -> driver.release(unused));
        try {
            eventually("the driver waits for the engine", () -> machine.listCalls.get() > calls);

            swarm.task("a", "two", 11, true);

            eventually("the new map is applied", swarm.networks::isApplied);
            assertThat(machine.takeCommands()).contains("10.0.1.11");
        } finally {
            machine.engineResponds.complete(null);
        }
        release.get();
    }

    @Test
    void reportsTheAppliedMap() throws Exception {
        driver.ensure(TwoHostSwarm.FRONT);
        network();
        eventually("the new map is applied", swarm.networks::isApplied);
    }

    @Test
    void stopsDnsWhenServerIsUnbound() throws Exception {
        Set<InetAddress> listening = ConcurrentHashMap.newKeySet();
        NameServer server = address -> {
            listening.add(address);
            return () -> listening.remove(address);
        };
        driver.ensure(TwoHostSwarm.FRONT);
        driver.setNameServer(server);
        eventually("the DNS server is listening", () -> !listening.isEmpty());
        driver.unsetSwarm(swarm.networks);
        driver.unsetNameServer(server);
        eventually("the port is free", listening::isEmpty);
    }

    @Test
    void keepsStateOnStopAndRemovesItOnLeave() throws Exception {
        driver.ensure(TwoHostSwarm.FRONT);
        driver.unsetSwarm(swarm.networks);
        restarted();
        assertThat(machine.list()).containsOnlyKeys("f");
        driver.depart();
        assertThat(machine.list()).isEmpty();
        assertThat(machine.interfaceIndex("sv9100001")).isEmpty();
    }

    @Test
    void rotatesKeyWithCertificateAndPublishesOnlyPublicKey() throws Exception {
        TestAuthority authority = new TestAuthority();
        TestCredentials credentials = new TestCredentials(authority.root(), authority.issue("one", false, "swarm"));
        keys.setCredentials(credentials);
        eventually("the first key is published", () -> publicKeys().equals(Set.of(FakeMachine.key(0))));
        credentials.renew(authority.issue("one", false, "swarm"));
        eventually("the next key is published", () -> publicKeys().equals(Set.of(FakeMachine.key(1))));
    }

    private Set<String> publicKeys() {
        return published.stream().map(HostNetworking::publicKey).collect(Collectors.toSet());
    }

    @Test
    void reportsContainersAndDisconnectsThoseOutsideRange() {
        swarm.attachable();
        machine.join("db", "front", "10.0.1.65/24");
        machine.join("thief", "front", "10.0.1.2/24");
        eventually("the container is reported", () -> swarm.networks.joined().size() == 1);
        assertThat(swarm.networks.joined().get(0).networks())
                .containsExactly(Map.entry("f", new Attachment(Optional.of("10.0.1.65/24"), List.of("alias"))));
        eventually(
                "the container outside the range is disconnected",
                () -> machine.listStandalone(Set.of("front")).size() == 1);

        machine.leave("db");
        eventually(
                "the container is no longer reported",
                () -> swarm.networks.joined().isEmpty());
    }

    @Test
    void checksBothContainerAddresses() {
        swarm.networks.put(new SwarmNetwork(
                TwoHostSwarm.FRONT,
                false,
                "10.0.1.241/24",
                4789,
                "10.0.1.64/28",
                Optional.of("fd00:1::f1/64"),
                "fd00:1::f:fff0/124"));
        Attachment own = new Attachment(Optional.of("10.0.1.65/24"), List.of(), Optional.of("fd00:1::f:fff0/64"));
        machine.join("db", "front", own);
        machine.join(
                "thief", "front", new Attachment(Optional.of("10.0.1.66/24"), List.of(), Optional.of("fd00:1::2/64")));
        eventually(
                "the container outside the range is disconnected",
                () -> machine.listStandalone(Set.of("front")).size() == 1);
        eventually("the container is reported", () -> swarm.networks.joined().size() == 1);
        assertThat(swarm.networks.joined().get(0).networks()).containsExactly(Map.entry("f", own));
    }

    @Test
    void disconnectsContainersFromNonAttachableNetworks() throws Exception {
        driver.ensure(TwoHostSwarm.FRONT);
        machine.join("db", "front", "10.0.1.65/24");
        eventually(
                "the container is disconnected",
                () -> machine.listStandalone(Set.of("front")).isEmpty());
        assertThat(swarm.networks.joined()).isEmpty();
    }

    @Test
    void reportsFailure() {
        machine.absent.add("nft");
        assertThatThrownBy(() -> driver.ensure(TwoHostSwarm.FRONT))
                .isInstanceOf(SkepException.class)
                .hasMessage("overlay networks are unavailable on this host: nft is missing (package nftables)");
    }

    @Test
    void keepsFailureWarningAfterUnrelatedSuccess() {
        machine.rejectedNetworks.add("f");
        swarm.attachable();
        driver.connected(TwoHostSwarm.INGRESS, "task");
        assertThatThrownBy(() -> driver.check(TwoHostSwarm.FRONT))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("no bridge for f");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "true", "yes", "1"})
    void acceptsAllTrueValuesOfEncrypted(String value) {
        assertThatCode(() -> driver.validate(network(Map.of("encrypted", value), List.of())))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "encrypted,false,'\"false\" is not a valid value for the option encrypted'",
        "com.docker.network.driver.mtu,big,'\"big\" is not an MTU'",
        "com.docker.network.driver.overlay.vxlanid_list,99999999,'\"99999999\" is not a VXLAN ID'",
        "mtu,1400,'no option \"mtu\"'",
    })
    void namesAWrongOption(String name, String value, String message) {
        assertThatThrownBy(() -> driver.validate(network(Map.of(name, value), List.of())))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.300/24,,,'\"10.1.0.300/24\" is not a valid IPv4'",
        "fd00:1::/64,,,'subnet fd00:1::/64 is IPv6, but the network is not'",
        "10.1.0.0/31,,,too small",
        "10.1.0.0/24,10.2.0.0/25,,ip-range 10.2.0.0/25 is not in subnet 10.1.0.0/24",
        "10.1.0.0/24,,10.2.0.1,gateway 10.2.0.1 is not in subnet 10.1.0.0/24",
    })
    void rejectsInvalidSubnet(String cidr, String range, String gateway, String message) {
        Subnet subnet = new Subnet(cidr, range == null ? "" : range, gateway == null ? "" : gateway);
        assertThatThrownBy(() -> driver.validate(network(Map.of(), List.of(subnet))))
                .isInstanceOf(SkepException.class)
                .hasMessageContaining(message);
    }

    private static NetworkDescription network(Map<String, String> options, List<Subnet> subnets) {
        return new NetworkDescription("id", "n", options, Map.of(), subnets, false, false);
    }
}
