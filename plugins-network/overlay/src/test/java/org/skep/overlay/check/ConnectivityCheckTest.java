package org.skep.overlay.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.network.Cidr;
import org.skep.api.network.HostPath;
import org.skep.overlay.TwoHostSwarm;
import org.skep.overlay.config.OverlayNetwork;

class ConnectivityCheckTest {

    private final TwoHostSwarm swarm = new TwoHostSwarm();
    private final OverlayNetwork front =
            OverlayNetwork.of(swarm.networks.now().networks().get("f")).orElseThrow();
    private final FakeProbe probe = new FakeProbe();

    @Test
    void queriesBusyDnsServerAgain() throws Exception {
        probe.present.add("hears 10.0.1.242");
        probe.lostQueries = 3;
        assertThat(check().trouble()).isEmpty();
    }

    @Test
    void reportsHealthyHost() throws Exception {
        assertThat(check()).isEqualTo(new HostPath("two", true, 1450, Duration.ofMillis(2), true, ""));
    }

    @Test
    void findsPathMtu() throws Exception {
        probe.largest = 1372;
        assertThat(check())
                .returns(1372, HostPath::mtu)
                .extracting(HostPath::trouble)
                .asString()
                .startsWith("packets larger than 1372 bytes are lost, but the network's MTU is 1450");
    }

    @Test
    void reportsDnsThatCannotResolveServices() throws Exception {
        probe.names = false;
        assertThat(check().trouble()).contains("cannot resolve the network's services");
    }

    @Test
    void distinguishesCausesOfNoResponse() throws Exception {
        probe.largest = 0;
        assertThat(check())
                .returns(false, HostPath::reached)
                .returns(
                        "the hosts cannot reach each other's data path addresses, which \"node inspect\" shows",
                        HostPath::trouble);
        probe.present.add("pings 192.0.2.2");
        assertThat(check().trouble()).contains("not over UDP port 4789");
        probe.present.add("pings 10.0.1.242");
        assertThat(check())
                .returns(true, HostPath::reached)
                .extracting(HostPath::trouble)
                .asString()
                .contains("checksums");
        probe.present.add("hears 10.0.1.242");
        assertThat(check().trouble()).contains("check that skepd is running");
    }

    private HostPath check() throws InterruptedException {
        List<HostPath> all = new ConnectivityCheck(probe, front, 1450).checkAll(swarm.networks.now());
        assertThat(all).hasSize(1);
        return all.get(0);
    }

    private static final class FakeProbe implements PeerProbe {
        private final Deque<Integer> millis = new ArrayDeque<>(List.of(9, 2, 5));
        private final Set<String> present = new HashSet<>();
        private int largest = 1450;
        private boolean names = true;
        private int lostQueries;

        @Override
        public Optional<DnsResponse> queryDns(Cidr host, int size) {
            int next = millis.isEmpty() ? 3 : millis.remove();
            return lostQueries-- > 0 || size > largest
                    ? Optional.empty()
                    : Optional.of(new DnsResponse(Duration.ofMillis(next), names));
        }

        @Override
        public boolean respondsToTcp(Cidr host) {
            return present.contains("hears " + host.hostAddress());
        }

        @Override
        public boolean pingUnderlay(Cidr host) {
            return pingOverlay(host);
        }

        @Override
        public boolean pingOverlay(Cidr host) {
            return present.contains("pings " + host.hostAddress());
        }
    }
}
