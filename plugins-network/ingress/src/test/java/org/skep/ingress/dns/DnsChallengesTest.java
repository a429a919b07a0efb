package org.skep.ingress.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.DnsProvider;
import org.skep.api.swarm.RestoreMode;
import org.skep.ingress.certificate.CertificateStatus;
import org.skep.ingress.certificate.StoredKey;
import org.skep.ingress.route.IngressSettings;
import org.skep.testkit.TestSwarm;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Uses one name server on loopback as the resolver and as the zone's server. The integration test uses Knot. */
class DnsChallengesTest {

    private static final String HOST = "*.a.test";
    private static final DnsProvider.TxtRecord RECORD =
            new DnsProvider.TxtRecord("acme.test.", "a.acme.test.", "value");

    private final TestSwarm swarm = new TestSwarm();
    private final List<org.xbill.DNS.Record> served = new CopyOnWriteArrayList<>();
    private final Set<DnsProvider.TxtRecord> added = new HashSet<>();
    private DatagramSocket server;
    private DnsChallenges challenges;
    private boolean providerFails;

    private final class Provider implements DnsProvider {

        @Override
        public String name() {
            return "test";
        }

        @Override
        public void add(TxtRecord record, Map<String, String> options) throws IOException {
            assertThat(options).isEqualTo(Map.of("KEY", "a=b"));
            added.add(record);
            check();
        }

        @Override
        public void remove(TxtRecord record, Map<String, String> options) throws IOException {
            check();
            added.remove(record);
        }

        private void check() throws IOException {
            if (providerFails) {
                throw new IOException("no response");
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        new Thread(this::respond).start();
        serve("_acme-challenge.a.test.", Type.CNAME, "a.acme.test.");
        serve("acme.test.", Type.SOA, "ns.acme.test. admin.acme.test. 1 1 1 1 1");
        serve("acme.test.", Type.NS, "ns.acme.test.");
        serve("ns.acme.test.", Type.A, "127.0.0.1");
        challenges = new DnsChallenges(server.getLocalPort());
        challenges.bindProvider(new Provider());
        swarm.set(IngressSettings.DNS_PROVIDER, "test");
        swarm.set(IngressSettings.DNS_OPTIONS, "KEY=a=b");
        swarm.set(IngressSettings.DNS_RESOLVERS, "127.0.0.1:" + server.getLocalPort());
    }

    @AfterEach
    void close() {
        server.close();
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private void serve(String name, int type, String data) throws IOException {
        served.add(org.xbill.DNS.Record.fromString(Name.fromString(name), type, DClass.IN, 1, data, Name.root));
    }

    private void respond() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
                server.receive(packet);
                Message message = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
                message.getHeader().setFlag(Flags.QR);
                Name name = message.getQuestion().getName();
                Name owner = served.stream().anyMatch(record -> record.getName().equals(name)) ? name : name.wild(1);
                served.stream()
                        .filter(record -> record.getName().equals(owner))
                        .filter(record ->
                                record.getType() == message.getQuestion().getType())
                        .forEach(record -> message.addRecord(record.withName(name), Section.ANSWER));
                packet.setData(message.toWire());
                server.send(packet);
            }
        } catch (IOException e) {
            // The test has closed the socket.
        }
    }

    private boolean publish() throws IOException, InterruptedException {
        return challenges.publish(swarm.swarm(), HOST, "order", RECORD.value());
    }

    @Test
    void followsAnAliasAndWaitsForTheNameServer() throws Exception {
        assertThat(publish()).isFalse();
        assertThat(added).containsExactly(RECORD);
        serve(RECORD.name(), Type.TXT, "other");
        assertThat(publish()).isFalse();

        swarm.advance(Duration.ofMinutes(6));
        assertThatThrownBy(this::publish).hasMessageContaining("the name server ns.acme.test. lacks the record");

        serve(RECORD.name(), Type.TXT, RECORD.value());
        assertThat(List.of(publish(), publish())).containsExactly(false, true);
    }

    @Test
    void wildcardAliasIsADelegationOnlyIfTheZoneSettingSaysSo() throws Exception {
        serve("b.test.", Type.SOA, "ns.acme.test. admin.acme.test. 1 1 1 1 1");
        serve("*.b.test.", Type.CNAME, "a.acme.test.");

        challenges.publish(swarm.swarm(), "*.b.test", "first", "value");
        assertThat(added).containsExactly(new DnsProvider.TxtRecord("b.test.", "_acme-challenge.b.test.", "value"));

        added.clear();
        swarm.set(IngressSettings.DNS_ZONE, "acme.test");
        challenges.publish(swarm.swarm(), "*.b.test", "second", "value");
        assertThat(added).containsExactly(RECORD);
    }

    @Test
    void followsADelegationBesideAWildcardAlias() throws Exception {
        serve("*.a.test.", Type.CNAME, "balancer.test.");

        publish();

        assertThat(added).containsExactly(RECORD);
    }

    @Test
    void fixedWaitReplacesTheCheck() throws Exception {
        swarm.set(IngressSettings.DNS_WAIT, "30s");
        assertThat(List.of(publish(), publish())).containsOnly(false);

        swarm.advance(Duration.ofSeconds(30));
        assertThat(publish()).isTrue();
    }

    @Test
    void newLeaderRemovesARecordOnceItsOrderHasEnded() throws Exception {
        CertificateStatus.Order order = new CertificateStatus.Order("order", StoredKey.generate(), swarm.now(), false);
        swarm.swarm()
                .update(tx -> tx.put(
                        CertificateStatus.TYPE,
                        HOST,
                        CertificateStatus.initial("ca").withOrder(order)));
        providerFails = true;
        assertThatThrownBy(this::publish).hasMessage("test cannot add the TXT record a.acme.test.: no response");
        providerFails = false;
        swarm.start(new DnsCleanupController(challenges));
        assertThat(added).containsExactly(RECORD);

        providerFails = true;
        swarm.swarm().update(tx -> tx.delete(CertificateStatus.TYPE, HOST));
        swarm.changeLeader();
        providerFails = false;
        swarm.advance(Duration.ofMinutes(11));
        assertThat(added).isEmpty();
        assertThat(swarm.view().resources(PendingRecord.TYPE)).isEmpty();
    }

    @Test
    void rehearsalRemovesNoRecord() throws Exception {
        assertThat(publish()).isFalse();
        swarm.setRestoreMode(RestoreMode.REHEARSAL);
        swarm.start(new DnsCleanupController(challenges));
        assertThat(added).containsExactly(RECORD);

        swarm.setRestoreMode(RestoreMode.NONE);
        assertThat(added).isEmpty();
    }
}
