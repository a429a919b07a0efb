package org.skep.node.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.control.SwarmLifecycle.Addresses;
import org.skep.daemon.Endpoint;
import org.skep.node.FakeNetwork;
import org.skep.node.state.AddressConfig;

class AddressResolverTest {

    private static final Optional<Endpoint> REMOTE = Optional.of(new Endpoint("10.0.0.9", 2377));

    private final FakeNetwork host = new FakeNetwork()
            .add("docker0", "172.17.0.1")
            .add("br-0123456789ab", "172.18.0.1")
            .add("eth0", "fe80::1", "10.0.0.1", "fd00::1")
            .name("alpha", "10.0.0.1")
            .name("beta", "10.0.0.2")
            .name("self", "127.0.1.1");

    private final AddressResolver resolver = new AddressResolver(host);

    private AddressConfig choose(String advertise, String listen) {
        return resolver.choose(
                new Addresses(Optional.ofNullable(advertise), Optional.ofNullable(listen), Optional.empty()),
                Optional.empty());
    }

    @Test
    void listensOnThePublishAddressByDefault() {
        AddressResolver limited = new AddressResolver(host, Optional.of("127.0.10.2"));

        AddressConfig config =
                limited.choose(new Addresses(Optional.empty(), Optional.empty(), Optional.empty()), Optional.empty());

        assertThat(limited.resolve(config).listen()).hasToString("127.0.10.2:2377");
        assertThat(limited.resolve(config).advertise()).hasToString("127.0.10.2:2377");
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-, -, 0.0.0.0:2377, 10.0.0.1:2377",
                "-, 0.0.0.0:4000, 0.0.0.0:4000, 10.0.0.1:4000",
                "-, 10.0.0.1, 10.0.0.1:2377, 10.0.0.1:2377",
                "-, 127.0.0.1:4000, 127.0.0.1:4000, 127.0.0.1:4000",
                "-, 127.0.10.2:4000, 127.0.10.2:4000, 127.0.10.2:4000",
                "-, eth0:4000, 10.0.0.1:4000, 10.0.0.1:4000",
                "-, :::4000, -, -",
                "10.0.0.1, -, 0.0.0.0:2377, 10.0.0.1:2377",
                "10.0.0.1:5000, -, 0.0.0.0:2377, 10.0.0.1:5000",
                "203.0.113.5, 0.0.0.0, 0.0.0.0:2377, 203.0.113.5:2377",
                "203.0.113.5:5000, eth0, 10.0.0.1:2377, 203.0.113.5:5000",
                "beta, 0.0.0.0, 0.0.0.0:2377, beta:2377",
                "eth0, 0.0.0.0:4000, 0.0.0.0:4000, 10.0.0.1:4000",
                "eth0:5000, -, 0.0.0.0:2377, 10.0.0.1:5000",
                "docker0, -, 0.0.0.0:2377, 172.17.0.1:2377",
                "alpha, -, 0.0.0.0:2377, alpha:2377",
                "alpha:5000, -, 0.0.0.0:2377, alpha:5000",
                "self, -, 0.0.0.0:2377, self:2377",
                "127.0.0.1, -, 0.0.0.0:2377, 127.0.0.1:2377",
                "fd00::1, -, 0.0.0.0:2377, [fd00:0:0:0:0:0:0:1]:2377",
                "[fd00::1]:5000, -, 0.0.0.0:2377, [fd00:0:0:0:0:0:0:1]:5000"
            })
    void acceptsAddressesInterfacesAndHostNames(String advertise, String listen, String listens, String advertises) {
        if (listens == null) {
            assertInvalid(advertise, listen, "");
            return;
        }
        AddressConfig place = choose(advertise, listen);

        assertThat(resolver.resolve(place).listen()).hasToString(listens);
        assertThat(resolver.resolve(place).advertise()).hasToString(advertises);
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            delimiter = '|',
            value = {
                "10.0.0.2 | - | address 10.0.0.2 is not on this host (available addresses: 172.17.0.1 (docker0), 172.18.0.1 (br-01",
                "0.0.0.0 | - | cannot advertise 0.0.0.0: other hosts cannot reach it (use an address of this host: 172.17",
                ":: | - | cannot advertise ::",
                "beta | - | host name beta is not on this host",
                "gamma | - | cannot advertise 'gamma': it is neither an interface nor a resolvable host name",
                "10.0.1 | - | invalid address '10.0.1'",
                "10.0.0.1:0 | - | invalid address '10.0.0.1:0'",
                "10.0.0.1:65535 | - | cannot use port 65535: Raft requires the next port too",
                "- | 0.0.0.0:65535 | cannot use port 65535: Raft requires the next port too",
                "- | 10.0.0.2:2377 | listen address 10.0.0.2 is not on this host",
                "- | alpha:2377 | cannot listen on 'alpha': there is no such interface"
            })
    void rejectsInvalidAddresses(String advertise, String listen, String line) {
        assertInvalid(advertise, listen, line);
    }

    private void assertInvalid(String advertise, String listen, String line) {
        assertThatThrownBy(() -> choose(advertise, listen)).isInstanceOfSatisfying(SkepException.class, e -> {
            assertThat(e.code()).isEqualTo("INVALID_ADDRESS");
            assertThat(e.line()).startsWith(line).doesNotContain("\n");
        });
    }

    @Test
    void rejectsAmbiguousHostAddress() {
        host.add("eth1", "192.0.2.1");

        assertInvalid(
                null,
                null,
                "cannot choose an advertise address because this host has several: 10.0.0.1, 192.0.2.1"
                        + " (choose one with --advertise-addr)");
        assertThat(choose("eth1", null).advertise()).hasToString("192.0.2.1:2377");
    }

    @Test
    void rejectsAmbiguousInterfaceAddress() {
        host.add("eth1", "192.0.2.1", "192.0.2.2");

        assertInvalid(
                "eth1",
                null,
                "interface eth1 has several addresses: 192.0.2.1, 192.0.2.2 (specify one of these addresses)");
    }

    @Test
    void choosesAddressThatRoutesToManager() {
        host.add("eth1", "192.0.2.1").sourceAddress("192.0.2.1");

        assertThat(resolver.choose(Addresses.CHOSEN, REMOTE).advertise()).hasToString("192.0.2.1:2377");
    }

    @Test
    void usesLoopbackWithoutNetwork() {
        host.remove("eth0").remove("docker0").remove("br-0123456789ab");

        assertThat(choose(null, null).advertise()).hasToString("127.0.0.1:2377");
    }

    @Test
    void fallsBackToIpv6() {
        host.remove("eth0").add("eth0", "fe80::1", "fd00::1");

        assertThat(choose(null, null).advertise()).hasToString("[fd00:0:0:0:0:0:0:1]:2377");
    }

    @Test
    void replacesDetectedAddressWhenItIsGone() {
        AddressConfig before = choose(null, null);
        host.remove("eth0").add("eth0", "10.0.0.77");

        assertThat(resolver.refresh(before, REMOTE).advertise()).hasToString("10.0.0.77:2377");
    }

    @Test
    void followsAddressOfNamedInterface() {
        AddressConfig before = choose("eth0:5000", "eth0:4000");
        host.remove("eth0").add("eth0", "10.0.0.77").add("eth1", "192.0.2.1");

        AddressConfig after = resolver.refresh(before, REMOTE);

        assertThat(resolver.resolve(after).advertise()).hasToString("10.0.0.77:5000");
        assertThat(resolver.resolve(after).listen()).hasToString("10.0.0.77:4000");
    }

    @Test
    void keepsDetectedAddressWhilePresent() {
        AddressConfig before = choose(null, null);
        host.add("eth1", "192.0.2.1");

        assertThat(resolver.refresh(before, REMOTE)).isEqualTo(before);
    }

    @Test
    void keepsAddressWhenLinkIsDown() {
        AddressConfig before = choose(null, null);
        host.remove("eth0").down("eth0").add("eth0", "10.0.0.1").add("eth1", "192.0.2.1");

        assertThat(resolver.refresh(before, REMOTE)).isEqualTo(before);
    }

    @Test
    void keepsAddressWhenHostHasNone() {
        AddressConfig before = choose(null, null);
        host.remove("eth0");

        assertThat(resolver.refresh(before, REMOTE)).isEqualTo(before);
    }

    @Test
    void keepsSpecifiedAddress() {
        AddressConfig address = choose("10.0.0.1", null);
        AddressConfig name = choose("alpha", null);
        host.remove("eth0").add("eth0", "10.0.0.77");

        assertThat(resolver.refresh(address, REMOTE)).isEqualTo(address);
        assertThat(resolver.refresh(name, REMOTE)).isEqualTo(name);
    }

    @Test
    void warnsAboutLostAddressUnlessBehindNat() {
        AddressConfig address = choose("10.0.0.1", null);
        AddressConfig translated = choose("203.0.113.5", "0.0.0.0");
        assertThat(resolver.findLostAddress(address)).isEmpty();

        host.remove("eth0");
        assertThat(resolver.findLostAddress(address))
                .as("no warning while the host has no address")
                .isEmpty();
        host.add("eth0", "10.0.0.77");

        assertThat(resolver.findLostAddress(address))
                .contains("this host no longer has its advertise address 10.0.0.1; its addresses are 10.0.0.77");
        assertThat(resolver.findLostAddress(translated)).isEmpty();
        assertThat(resolver.refresh(translated, REMOTE)).isEqualTo(translated);
    }

    @Test
    void suggestsListenAddrForForeignAddress() {
        assertThatThrownBy(() -> choose("203.0.113.5", null))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.hint())
                                .endsWith(
                                        "; if the address is forwarded to this host (NAT), add --listen-addr 0.0.0.0"));
    }

    @Test
    void keepsAddressWhenReplacementIsAmbiguous() {
        AddressConfig before = choose(null, null);
        host.remove("eth0").add("eth0", "10.0.0.77").add("eth1", "192.0.2.1");

        assertThat(resolver.refresh(before, Optional.empty())).isEqualTo(before);
    }

    @Test
    void listensOnLoopbackWhenInterfaceIsGone() {
        AddressConfig before = choose(null, "eth0");
        host.remove("eth0");

        assertThat(resolver.resolve(before).listen()).hasToString("127.0.0.1:2377");
    }

    @Test
    void requiresLocalDataPathAddress() {
        assertThatThrownBy(() -> resolver.choose(
                        new Addresses(Optional.empty(), Optional.empty(), Optional.of("10.0.0.2")), Optional.empty()))
                .hasMessageContaining("10.0.0.2");
    }

    @Test
    void dataPathFollowsItsInterface() {
        host.add("eth1", "192.0.2.1");
        AddressConfig place = resolver.choose(
                new Addresses(Optional.of("10.0.0.1"), Optional.empty(), Optional.of("eth1")), Optional.empty());
        assertThat(resolver.resolve(place).dataPath()).isEqualTo("192.0.2.1");

        host.remove("eth1");
        assertThat(resolver.dataPath(place)).isEmpty();
        assertThat(resolver.resolve(place).dataPath())
                .as("falls back to loopback, not to a public interface")
                .isEqualTo("127.0.0.1");
        host.add("eth1", "192.0.2.7");
        assertThat(resolver.dataPath(place)).contains("192.0.2.7");
        assertThat(resolver.resolve(choose("10.0.0.1", null)).dataPath()).isEqualTo("10.0.0.1");
    }
}
