package org.skep.network.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.SkepException;
import org.skep.api.network.NameServer.Listening;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.testing.FakeSwarmNetworks;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The test's networks are loopback subnets, in which any address can be bound. */
class SwarmNameServerTest {

    private static final String HOST = "127.1.1.1";
    private static final String CLIENT = "127.1.1.11";
    private static final String UPSTREAM = "127.1.9.1";
    private static final String SECOND_UPSTREAM = "127.1.9.2";

    @TempDir
    Path temp;

    private final FakeSwarmNetworks networks = new FakeSwarmNetworks("here");
    private Path resolvConf;
    private FakeUpstreamServer other;
    private SwarmNameServer server;
    private Listening listening;

    @BeforeEach
    void start() throws IOException {
        other = new FakeUpstreamServer(address(UPSTREAM), 0, query -> responseWith(query, "192.0.2.1"));
        resolvConf = Files.writeString(temp.resolve("resolv.conf"), "# none\nnameserver " + UPSTREAM + "\n");
        network("front", "127.1.1.1/24", false);
        network("back", "127.1.2.1/24", false);
        network("ingress", "127.1.3.1/24", true);
        task("asker", "asker-id", CLIENT, true);
        server = new SwarmNameServer(networks, other.port(), resolvConf);
        listening = server.listen(address(HOST));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
        other.close();
    }

    @Test
    void resolvesServiceToVirtualIp() throws IOException {
        service("web", Optional.of("127.1.1.2/24"), "www");
        task("web", "1", "127.1.1.21", true);

        Message answer = resolve("WeB");

        assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(answer.getSection(Section.ANSWER)).singleElement().satisfies(record -> {
            assertThat(record.getName()).hasToString("WeB.");
            assertThat(record.getTTL()).isZero();
        });
        assertThat(addresses(answer)).containsExactly("127.1.1.2");
        assertThat(addresses(resolve("www"))).containsExactly("127.1.1.2");
        assertThat(addresses(resolve("web.front"))).containsExactly("127.1.1.2");
    }

    @Test
    void resolvesServiceWithoutVipToShuffledTasks() throws IOException {
        service("web", Optional.empty());
        task("web", "1", "127.1.1.21", true);
        task("web", "2", "127.1.1.22", true);
        task("web", "3", "127.1.1.23", false);

        assertThat(addresses(resolve("web"))).containsExactlyInAnyOrder("127.1.1.21", "127.1.1.22");
        assertThat(addresses(resolve("tasks.web"))).containsExactlyInAnyOrder("127.1.1.21", "127.1.1.22");
        Set<String> first = new HashSet<>();
        while (first.size() < 2) {
            first.add(addresses(resolve("web")).get(0));
        }
    }

    @Test
    void answersFollowTaskChanges() throws IOException {
        service("web", Optional.of("127.1.1.2/24"));
        assertThat(resolve("tasks.web").getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(addresses(resolve("tasks.web"))).isEmpty();

        task("web", "1", "127.1.1.21", true);
        assertThat(addresses(resolve("tasks.web"))).containsExactly("127.1.1.21");

        task("web", "1", "127.1.1.21", false);
        assertThat(addresses(resolve("tasks.web"))).isEmpty();
    }

    @Test
    void omitsTasksBehindHostPorts() throws IOException {
        service("web", Optional.empty());
        Task task = task("web", "1", Map.of("front", "127.1.1.21/24"), List.of());
        networks.put(new Task(
                task.id(),
                task.serviceId(),
                task.name(),
                task.hostname(),
                task.nodeId(),
                task.networks(),
                List.of(new PublishedPort(PublishedPort.Protocol.TCP, 80, 31000)),
                true));

        assertThat(addresses(resolve("web"))).isEmpty();
    }

    @Test
    void resolvesTaskNames() throws IOException {
        service("web", Optional.of("127.1.1.2/24"));
        task("web", "1", "127.1.1.21", false);

        assertThat(addresses(resolve("web.1"))).containsExactly("127.1.1.21");
        assertThat(addresses(resolve("host-of-web.1"))).containsExactly("127.1.1.21");
    }

    @Test
    void resolvesOnlyOnClientsNetworks() throws IOException {
        networks.put(
                new Service("db-id", "db", Map.of("back", new Attachment(Optional.empty(), List.of())), List.of()));
        networks.put(task("db", "1", Map.of("back", "127.1.2.21/24"), List.of()));

        assertThat(addresses(resolve("db"))).containsExactly("192.0.2.1");
        assertThat(addresses(resolveFrom("127.1.2.21", "db"))).containsExactly("127.1.2.21");
        assertThat(resolveFrom("127.0.0.1", "db").getRcode()).isEqualTo(Rcode.REFUSED);
    }

    /** The other stack's service is on the network whose name comes first. */
    @Test
    void shortNamePrefersClientsStack() throws IOException {
        networks.put(new Service("asker-id", "shop_app", Map.of(), List.of(), "shop"));
        networks.put(task("asker", "asker-id", Map.of("front", CLIENT + "/24", "back", "127.1.2.11/24"), List.of()));
        networks.put(new Service("a", "alpha_db", Map.of("back", alias("127.1.2.2/24", "db")), List.of(), "alpha"));
        assertThat(addresses(resolve("db"))).containsExactly("127.1.2.2");

        networks.put(new Service("s", "shop_db", Map.of("front", alias("127.1.1.3/24", "db")), List.of(), "shop"));
        assertThat(addresses(resolve("db"))).containsExactly("127.1.1.3");
        assertThat(addresses(resolve("alpha_db"))).containsExactly("127.1.2.2");

        networks.put(new Service("s", "shop_db", Map.of("back", alias("127.1.2.3/24", "db")), List.of(), "shop"));
        assertThat(addresses(resolve("db"))).containsExactly("127.1.2.3");
        assertThat(addresses(resolve("db.back"))).containsExactly("127.1.2.3");
    }

    @Test
    void queriesFromInternalNetworksAreNotForwarded() throws IOException {
        NetworkDescription internal =
                new NetworkDescription("front", "front", Map.of(), Map.of(), List.of(), true, false);
        networks.put(new SwarmNetwork(internal, false, "127.1.1.1/24", 4789));
        service("web", Optional.of("127.1.1.2/24"));
        assertThat(addresses(resolve("web"))).containsExactly("127.1.1.2");
        assertThat(resolve("example.org").getRcode()).isEqualTo(Rcode.SERVFAIL);

        networks.put(task("asker", "asker-id", Map.of("front", CLIENT + "/24"), List.of(UPSTREAM)));
        assertThat(resolve("example.org").getRcode()).as("with --dns").isEqualTo(Rcode.SERVFAIL);

        networks.put(task("asker", "asker-id", Map.of("front", CLIENT + "/24", "back", "127.1.2.11/24"), List.of()));
        assertThat(addresses(resolve("example.org")))
                .as("with a second network")
                .containsExactly("192.0.2.1");

        Task only = task("asker", "asker-id", Map.of("front", CLIENT + "/24"), List.of());
        networks.put(new Task(
                only.id(),
                only.serviceId(),
                only.name(),
                only.hostname(),
                only.nodeId(),
                only.networks(),
                only.hostPorts(),
                only.serving(),
                only.nameServers(),
                true,
                List.of()));
        assertThat(addresses(resolve("example.org")))
                .as("with a bridge network")
                .containsExactly("192.0.2.1");
    }

    @Test
    void delaysQueryUntilContainersNetworksAreKnown() throws IOException {
        NetworkDescription front = networks.now().networks().get("front").description();
        networks.put(new SwarmNetwork(front, false, "127.1.1.1/24", 4789, "127.1.1.64/28"));
        networks.put(new Service("w", "web", Map.of("back", alias("127.1.2.2/24", "www")), List.of()));
        try (NetworkMapWaiter waiter = new NetworkMapWaiter(networks);
                DnsForwarder forwarder = new DnsForwarder(other.port(), address -> false)) {
            CompletableFuture<Message> answer = new QueryHandler(
                            networks, new HostNameServers(resolvConf, List::of), forwarder, waiter, address(HOST))
                    .resolve(address("127.1.1.65"), query("web"))
                    .toCompletableFuture();
            networks.put(task("", "1", Map.of("front", "127.1.1.65/24", "back", "127.1.2.65/24"), List.of()));
            assertThat(addresses(answer.join())).containsExactly("127.1.2.2");
        }
    }

    private static Attachment alias(String address, String alias) {
        return new Attachment(Optional.of(address), List.of(alias));
    }

    @Test
    void searchesIngressNetworkLast() throws IOException {
        Attachment ingress = new Attachment(Optional.of("127.1.3.2/24"), List.of());
        Attachment front = new Attachment(Optional.of("127.1.1.2/24"), List.of());
        networks.put(new Service("web-id", "web", Map.of("ingress", ingress, "front", front), List.of()));
        networks.put(task("both", "1", Map.of("front", "127.1.1.31/24", "ingress", "127.1.3.31/24"), List.of()));

        assertThat(addresses(resolveFrom("127.1.1.31", "web"))).containsExactly("127.1.1.2");
    }

    @Test
    void returnsEmptyAnswerForOtherFamily() throws IOException {
        service("web", Optional.of("127.1.1.2/24"));

        Message answer = resolve(CLIENT, Name.fromString("web."), Type.AAAA);

        assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(answer.getSection(Section.ANSWER)).isEmpty();
    }

    @Test
    void resolvesIpv4AndIpv6() throws IOException {
        networks.put(new Service(
                "web-id",
                "web",
                Map.of("front", new Attachment(Optional.of("127.1.1.2/24"), List.of(), Optional.of("fd00::2/64"))),
                List.of()));

        assertThat(resolve(CLIENT, Name.fromString("web."), Type.AAAA).getSection(Section.ANSWER))
                .singleElement()
                .extracting(Record::rdataToString)
                .isEqualTo("fd00:0:0:0:0:0:0:2");
        assertThat(resolve("web").getSection(Section.ANSWER))
                .singleElement()
                .extracting(Record::rdataToString)
                .isEqualTo("127.1.1.2");
    }

    @Test
    void answersReverseQueries() throws IOException {
        service("web", Optional.of("127.1.1.2/24"));
        task("web", "1", "127.1.1.21", true);

        assertThat(name("127.1.1.2").getSection(Section.ANSWER))
                .singleElement()
                .satisfies(record -> assertThat(record.rdataToString()).isEqualTo("web.front."));
        assertThat(name("127.1.1.21").getSection(Section.ANSWER))
                .singleElement()
                .satisfies(record -> assertThat(record.rdataToString()).isEqualTo("web.1.front."));
        assertThat(name("127.1.1.99").getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(other.asked).isEmpty();
        name("192.0.2.7");
        assertThat(other.asked).hasSize(1);
    }

    @Test
    void forwardsOtherNamesToHostsServers() throws IOException {
        assertThat(addresses(resolve("example.com"))).containsExactly("192.0.2.1");

        try (FakeUpstreamServer second = new FakeUpstreamServer(
                address(SECOND_UPSTREAM), other.port(), query -> responseWith(query, "192.0.2.2"))) {
            Files.writeString(resolvConf, "search example.com\nnameserver " + SECOND_UPSTREAM + "\n");
            assertThat(addresses(resolve("example.com"))).containsExactly("192.0.2.2");
        }
    }

    @Test
    void failsOverToNextUpstream() throws IOException {
        try (FakeUpstreamServer second = new FakeUpstreamServer(
                address(SECOND_UPSTREAM), other.port(), query -> QueryHandler.reply(query, Rcode.SERVFAIL))) {
            // The first address is this server itself, and nothing listens on the second.
            Files.writeString(
                    resolvConf,
                    "nameserver " + HOST + "\nnameserver " + SECOND_UPSTREAM + "\nnameserver " + UPSTREAM + "\n");
            assertThat(addresses(resolve("example.com"))).containsExactly("192.0.2.1");
            assertThat(second.asked).hasSize(1);

            Files.writeString(resolvConf, "nameserver " + HOST + "\nnameserver " + SECOND_UPSTREAM + "\n");
            assertThat(resolve("example.com").getRcode()).isEqualTo(Rcode.SERVFAIL);
        }
    }

    @Test
    void usesTasksCustomServers() throws IOException {
        networks.put(task("picky", "1", Map.of("front", "127.1.1.41/24"), List.of(SECOND_UPSTREAM)));
        try (FakeUpstreamServer second = new FakeUpstreamServer(
                address(SECOND_UPSTREAM), other.port(), query -> responseWith(query, "192.0.2.2"))) {
            assertThat(addresses(resolveFrom("127.1.1.41", "example.com"))).containsExactly("192.0.2.2");
        }
        assertThat(other.asked).isEmpty();
    }

    @Test
    void avoidsNxdomainForRemoteTaskOnUnknownNetwork() throws IOException {
        service("web", Optional.of("127.1.1.2/24"));
        networks.put(task("far", "1", Map.of("front", "127.1.1.51/24", "elsewhere", "127.1.8.51/24"), List.of()));

        assertThat(addresses(resolveFrom("127.1.1.51", "web"))).containsExactly("127.1.1.2");
        assertThat(resolveFrom("127.1.1.51", "db").getRcode()).isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void servesLargeResponseOverTcp() throws IOException {
        service("web", Optional.empty());
        for (int i = 1; i <= 200; i++) {
            task("web", Integer.toString(i), "127.1.1." + (20 + i), true);
        }

        SimpleResolver client = client(CLIENT);
        client.setIgnoreTruncation(true);
        client.setEDNS(-1);
        Message part = client.send(query("web"));

        assertThat(part.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(part.getSection(Section.ANSWER)).hasSizeBetween(25, 31);
        assertThat(addresses(resolve("web"))).hasSize(200);
    }

    @Test
    void forwardsLargeUpstreamResponse() throws IOException {
        String[] many = new String[150];
        Arrays.setAll(many, i -> "192.0.2." + i);
        try (FakeUpstreamServer second =
                new FakeUpstreamServer(address(SECOND_UPSTREAM), other.port(), query -> responseWith(query, many))) {
            Files.writeString(resolvConf, "nameserver " + SECOND_UPSTREAM + "\n");
            assertThat(addresses(resolve("example.com"))).hasSize(150);
        }
    }

    @Test
    void survivesMalformedPackets() throws IOException {
        byte[] malformed = query("web").toWire();
        malformed[5] = 9;
        try (DatagramSocket socket = new DatagramSocket(0, address(CLIENT))) {
            socket.connect(new InetSocketAddress(HOST, other.port()));
            socket.setSoTimeout(20_000);
            socket.send(new DatagramPacket(new byte[] {1, 2, 3}, 3));
            socket.send(new DatagramPacket(malformed, malformed.length));
            DatagramPacket answer = new DatagramPacket(new byte[512], 512);
            socket.receive(answer);
            assertThat(new Message(Arrays.copyOf(answer.getData(), answer.getLength())).getRcode())
                    .isEqualTo(Rcode.FORMERR);
        }
        assertThat(addresses(resolve("example.com"))).containsExactly("192.0.2.1");
    }

    @Test
    void idleConnectionsDoNotBlockClients() throws IOException {
        Socket[] idle = new Socket[60];
        for (int i = 0; i < idle.length; i++) {
            idle[i] = new Socket(HOST, other.port());
        }
        SimpleResolver client = client(CLIENT);
        client.setTCP(true);

        assertThat(addresses(client.send(query("example.com")))).containsExactly("192.0.2.1");

        for (Socket connection : idle) {
            connection.close();
        }
    }

    @Test
    void reportsPortInUse() {
        assertThatThrownBy(() -> server.listen(address(HOST)))
                .isInstanceOf(SkepException.class)
                .hasMessage(
                        "cannot start the DNS server on 127.1.1.1 port " + other.port() + ": Address already in use");
    }

    @Test
    void stopsListeningOnClose() throws IOException {
        listening.close();

        new DatagramSocket(other.port(), address(HOST)).close();
        new ServerSocket(other.port(), 0, address(HOST)).close();
    }

    private void network(String name, String address, boolean ingress) {
        NetworkDescription description =
                new NetworkDescription(name, name, Map.of(), Map.of(), List.of(), false, false);
        networks.put(new SwarmNetwork(description, ingress, address, 4789));
    }

    private void service(String name, Optional<String> address, String... aliases) {
        networks.put(
                new Service(name + "-id", name, Map.of("front", new Attachment(address, List.of(aliases))), List.of()));
    }

    private void task(String service, String slot, String address, boolean serving) {
        Task task = task(service, slot, Map.of("front", address + "/24"), List.of());
        networks.put(new Task(
                task.id(),
                task.serviceId(),
                task.name(),
                task.hostname(),
                task.nodeId(),
                task.networks(),
                List.of(),
                serving));
    }

    private static Task task(String service, String slot, Map<String, String> addresses, List<String> nameServers) {
        String name = service + "." + slot;
        Map<String, Attachment> places = addresses.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, place -> new Attachment(Optional.of(place.getValue()), List.of())));
        return new Task(
                name + "-id", service + "-id", name, "host-of-" + name, "here", places, List.of(), true, nameServers);
    }

    private Message resolve(String name) throws IOException {
        return resolveFrom(CLIENT, name);
    }

    private Message resolveFrom(String clientAddress, String name) throws IOException {
        return resolve(clientAddress, Name.fromString(name, Name.root), Type.A);
    }

    private Message name(String address) throws IOException {
        return resolve(CLIENT, ReverseMap.fromAddress(address), Type.PTR);
    }

    private Message resolve(String clientAddress, Name name, int type) throws IOException {
        return client(clientAddress).send(Message.newQuery(Record.newRecord(name, type, DClass.IN)));
    }

    private SimpleResolver client(String clientAddress) throws IOException {
        SimpleResolver client = new SimpleResolver(new InetSocketAddress(HOST, other.port()));
        client.setLocalAddress(address(clientAddress));
        client.setTimeout(Duration.ofSeconds(20));
        return client;
    }

    private static Message query(String name) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), Type.A, DClass.IN));
    }

    private static Message responseWith(Message query, String... addresses) {
        Message answer = QueryHandler.reply(query, Rcode.NOERROR);
        for (String address : addresses) {
            answer.addRecord(
                    new ARecord(query.getQuestion().getName(), DClass.IN, 60, address(address)), Section.ANSWER);
        }
        return answer;
    }

    private static List<String> addresses(Message answer) {
        return answer.getSection(Section.ANSWER).stream()
                .map(Record::rdataToString)
                .toList();
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
