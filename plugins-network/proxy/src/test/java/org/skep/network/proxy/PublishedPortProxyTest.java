package org.skep.network.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.ServiceReference;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.NetworkMap.Attachment;
import org.skep.api.network.NetworkMap.Host;
import org.skep.api.network.NetworkMap.Service;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkMap.Task;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.PublishedPort.Protocol;
import org.skep.api.testing.FakeSwarmNetworks;
import org.skep.api.testing.FreePort;

@Tag("slow")
class PublishedPortProxyTest {

    private static final int TARGET = 80;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final FakeSwarmNetworks networks = new FakeSwarmNetworks("here");
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger datagramCount = new AtomicInteger();

    @TempDir
    Path files;

    private PublishedPortProxy ports;
    private final List<EchoTask> tasks = new ArrayList<>();
    private int published;

    @BeforeEach
    void start() throws IOException {
        networks.put(new Host("here", "alpha", "127.0.0.1", Map.of(), ""));
        networks.put(new Host("there", "beta", "127.0.0.2", Map.of(), ""));
        published = FreePort.next();
        setIpv6Addresses("");
        Files.write(files.resolve("fib_trie"), Files.readAllBytes(Path.of("/proc/net/fib_trie")));
        begin(new ConnectionLimit(1_000));
    }

    private void begin(ConnectionLimit limit) {
        ports = new PublishedPortProxy(networks, Optional.empty(), nanos::get, new HostAddresses(files), limit);
        ports.start();
    }

    @AfterEach
    void stop() throws Exception {
        ports.close();
        for (EchoTask task : tasks) {
            task.close();
        }
    }

    @Test
    void reportsTheAppliedMap() {
        networks.remove("there");
        eventually("the new map is applied", networks::isApplied);
    }

    @Test
    void balancesConnectionsRoundRobin() throws IOException {
        run("a", "here");
        run("b", "there");
        publish(Protocol.TCP);

        assertThat(List.of(call(), call(), call(), call())).containsExactlyInAnyOrder("a", "a", "b", "b");

        serving("a", false);
        eventually("all connections go to task b", () -> Set.of("b").containsAll(List.of(call(), call(), call())));
    }

    @Test
    void skipsUnresponsiveTask() throws IOException {
        run("a", "here");
        run("b", "here").close();
        publish(Protocol.TCP);

        assertThat(List.of(call(), call(), call(), call())).containsOnly("a");
    }

    @Test
    void keepsConnectionsWhenTaskStopsServing() throws IOException {
        run("a", "here");
        publish(Protocol.TCP);
        try (Socket client = connect()) {
            client.getOutputStream().write("one".getBytes(StandardCharsets.UTF_8));
            assertThat(client.getInputStream().readNBytes(4)).asString().isEqualTo("aone");

            serving("a", false);
            eventually("new connections are refused", this::refused);

            client.getOutputStream().write("two".getBytes(StandardCharsets.UTF_8));
            client.shutdownOutput();
            assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo("two");
        }
    }

    @Test
    void completesConcurrentLargeTransfers() throws IOException {
        run("a", "here");
        run("b", "here");
        publish(Protocol.TCP);
        byte[] large = new byte[1 << 20];
        new Random(1).nextBytes(large);

        List<Integer> intact = IntStream.range(0, 200)
                .parallel()
                .filter(i -> Arrays.equals(echoed(large), large))
                .boxed()
                .toList();

        assertThat(intact).hasSize(200);
    }

    @Test
    void slowClientBlocksOnlyItsOwnConnection() throws IOException {
        run("a", "here");
        publish(Protocol.TCP);
        byte[] large = new byte[32 << 20];
        try (Socket slow = connect()) {
            Thread writer = new Thread(() -> {
                try {
                    slow.getOutputStream().write(large);
                    slow.shutdownOutput();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            writer.start();

            assertThat(call()).isEqualTo("a");

            assertThat(slow.getInputStream().readAllBytes()).hasSize(large.length + 1);
        }
    }

    @Test
    void rejectsConnectionsAtLimit() throws Exception {
        ports.close();
        begin(new ConnectionLimit(1));
        run("a", "here");
        publish(Protocol.TCP);
        try (Socket client = connect()) {
            assertThat(client.getInputStream().read()).isEqualTo('a');
            assertThat(List.of(refused(), refused(), refused())).containsOnly(true);
        }
        eventually("a connection is accepted again", this::served);
    }

    @Test
    void resetsClientWhenTaskConnectionBreaks() throws IOException {
        EchoTask task = run("a", "here");
        publish(Protocol.TCP);
        try (Socket client = connect()) {
            assertThat(client.getInputStream().read()).isEqualTo('a');
            task.breakConnections();
            assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void reachesTaskWithoutHostPortThroughItsHost() throws IOException {
        networks.put(new Task("c", "web", "web.c", "", "there", Map.of(), List.of(), true));
        networks.put(new Task("d", "web", "web.d", "", "here", Map.of(), List.of(), true));
        networks.put(new Service("web", "web", Map.of(), List.of(new PublishedPort(Protocol.TCP, TARGET, published))));

        assertThat(PortRoutes.of(networks.now()))
                .containsExactly(Map.entry(
                        new PortRoutes.ListenAddress(Protocol.TCP, published),
                        List.of(new InetSocketAddress("127.0.0.2", published))));
    }

    @Test
    void reachesNoOtherHostInClearTextIfTheIngressNetworkIsEncrypted() {
        NetworkDescription ingress = new NetworkDescription(
                "ingress", "ingress", Map.of("encrypted", ""), Map.of(), List.of(), false, false);
        networks.put(new NetworkMap.SwarmNetwork(ingress, true, "10.60.0.2/16", 4789));
        networks.put(new Task("c", "web", "web.c", "", "there", Map.of(), List.of(), true));
        networks.put(new Service("web", "web", Map.of(), List.of(new PublishedPort(Protocol.TCP, TARGET, published))));

        assertThat(PortRoutes.of(networks.now()).values()).containsExactly(List.of());
    }

    @Test
    void udpClientSticksToOneTask() throws IOException {
        run("a", "here");
        run("b", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket();
                DatagramSocket other = new DatagramSocket()) {
            eventually("the port is served", () -> responds(client, LOOPBACK));
            String first = sendDatagram(client);
            assertThat(List.of(sendDatagram(client), sendDatagram(client))).containsOnly(first);
            assertThat(sendDatagram(other).substring(0, 1)).isNotEqualTo(first.substring(0, 1));

            nanos.addAndGet(Duration.ofSeconds(121).toNanos());
            assertThat(sendDatagram(client)).isNotEqualTo(first);
        }
    }

    @Test
    void udpReplyComesFromRequestedAddress() throws IOException {
        // Use the oldest interface, because other tests create and remove bridges.
        Optional<InetAddress> second = NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
        assumeTrue(second.isPresent(), "this host has one address only");
        run("a", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            // A connected socket ignores datagrams from other addresses.
            client.connect(second.get(), published);
            eventually("a task responds", () -> responds(client, second.get()));
        }
    }

    @Test
    void servesUdpOnUnlistedAddresses() throws IOException {
        run("a", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket()) {
            // /proc does not list this address, as with broadcast addresses.
            eventually("a task responds", () -> responds(client, InetAddress.getByName("127.0.0.3")));
        }
    }

    @Test
    void addressSocketsLeaveCapacityForConnections() throws Exception {
        ports.close();
        Files.writeString(
                files.resolve("fib_trie"),
                IntStream.rangeClosed(1, 40)
                        .mapToObj(i -> "|-- 127.0.1." + i + "\n   /32 host LOCAL\n")
                        .collect(Collectors.joining()));
        begin(new ConnectionLimit(20));
        run("a", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket()) {
            for (int i : List.of(1, 40)) {
                InetAddress address = InetAddress.getByName("127.0.1." + i);
                eventually("a task responds", () -> responds(client, address));
            }
        }
        assertThat(socketsOfThePort()).isEqualTo(1 + 10);
    }

    private long socketsOfThePort() throws IOException {
        String port = String.format(":%04X", published);
        long count = 0;
        for (String list : List.of("udp", "udp6")) {
            count += Files.readAllLines(Path.of("/proc/net", list)).stream()
                    .filter(line -> line.strip().split("\\s+")[1].endsWith(port))
                    .count();
        }
        return count;
    }

    @Test
    void udpPortCannotBeShared() throws IOException {
        run("a", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket()) {
            eventually("the port is served", () -> responds(client, LOOPBACK));
        }
        for (String address : List.of("0.0.0.0", "127.0.0.1")) {
            DatagramSocket other = new DatagramSocket(null);
            other.setReuseAddress(true);
            assertThatThrownBy(() -> other.bind(new InetSocketAddress(address, published)))
                    .isInstanceOf(BindException.class);
            other.close();
        }
    }

    @Test
    void drainingTaskKeepsUdpFlowsWhileItReplies() throws IOException {
        run("a", "here");
        publish(Protocol.UDP);
        try (DatagramSocket client = new DatagramSocket()) {
            eventually("the port is served", () -> responds(client, LOOPBACK));
            // The first datagram may have arrived before its address had a socket.
            sendDatagram(client);
            run("b", "here");
            serving("a", false);
            eventually("new clients are routed to task b", () -> {
                try (DatagramSocket other = new DatagramSocket()) {
                    return sendDatagram(other).startsWith("b");
                }
            });
            assertThat(sendDatagram(client)).startsWith("a");

            nanos.addAndGet(Duration.ofSeconds(5).toNanos());
            assertThat(sendDatagram(client)).startsWith("b");
        }
    }

    @Test
    void reportsPortInUseAndServesOthers() throws IOException {
        run("a", "here");
        int second = FreePort.next();
        try (ServerSocket other = new ServerSocket(published)) {
            networks.put(new Service(
                    "web",
                    "web",
                    Map.of(),
                    List.of(
                            new PublishedPort(Protocol.TCP, TARGET, other.getLocalPort()),
                            new PublishedPort(Protocol.TCP, TARGET, second))));
            eventually("the conflict is reported", () -> !ports.warnings().isEmpty());
            assertThat(ports.warnings())
                    .containsExactly(
                            "published port " + published + "/tcp is not served on this host: Address already in use");
            try (Socket client = new Socket("127.0.0.1", second)) {
                assertThat(client.getInputStream().read()).isEqualTo('a');
            }
        }
        eventually("the port is served once it is free", () -> ports.warnings().isEmpty());
        assertThat(call()).isEqualTo("a");
    }

    @Test
    void releasesPortsForOverlayDriver() throws Exception {
        run("a", "here");
        publish(Protocol.TCP);
        ServiceReference<NetworkDriver> driver = reference();

        ports.bindDataPlane(driver);
        new ServerSocket(published).close();

        ports.unbindDataPlane(driver);
        eventually("the port is served again", this::served);
    }

    @Test
    void servesIpv6AlongsideOverlayDriver() throws Exception {
        EchoTask task = run("a", "here");
        int target = task.ports(TARGET).get(0).published();
        networks.put(new SwarmNetwork(
                new NetworkDescription("ingress", "ingress", Map.of(), Map.of(), List.of(), false, false),
                true,
                "10.0.0.2/16",
                4789));
        Map<String, Attachment> place = Map.of("ingress", new Attachment(Optional.of("127.0.0.1/16"), List.of()));
        networks.put(new Task("a", "web", "web.a", "", "here", place, List.of(), true));
        networks.put(new Service("web", "web", Map.of(), List.of(new PublishedPort(Protocol.TCP, target, published))));
        ports.bindDataPlane(reference());
        try (ServerSocket kernel = new ServerSocket(published, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(kernel.isBound()).isTrue();

            setIpv6Addresses("""
                    00000000000000000000000000000001 01 80 10 80       lo
                    fe8000000000000000fc00fffe000001 04 40 20 80     eth0
                    fd000001000000000000000000000002 05 80 00 82 sb9100001
                    """);
            eventually("the new address is served", () -> callAt("::1").equals("a"));
            assertThat(ports.warnings()).isEmpty();
        }
        networks.put(new Task("a", "web", "web.a", "", "here", place, List.of(), false));
        eventually("the port is closed when it has no task", () -> callAt("::1").isEmpty());
    }

    @Test
    void closesPortsOfRemovedService() throws IOException {
        run("a", "here");
        publish(Protocol.TCP);

        networks.remove("web");

        eventually("the port is free", () -> {
            try (ServerSocket other = new ServerSocket(published)) {
                return other.isBound();
            } catch (IOException e) {
                return false;
            }
        });
    }

    @Test
    void pollsOnlyWhileAPortIsPublished() throws IOException {
        run("a", "here");
        for (int round = 0; round < 2; round++) {
            publish(Protocol.TCP);
            assertThat(isPolling()).isTrue();

            networks.remove("web");
            eventually("the loop has ended", () -> !isPolling());
        }
    }

    private static boolean isPolling() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals(SelectorLoop.class.getName()));
    }

    private EchoTask run(String id, String node) throws IOException {
        EchoTask task = new EchoTask(id, InetAddress.getByName(node.equals("here") ? "127.0.0.1" : "127.0.0.2"));
        tasks.add(task);
        networks.put(new Task(id, "web", "web." + id, "", node, Map.of(), task.ports(TARGET), true));
        return task;
    }

    private void serving(String id, boolean serving) {
        Task task = networks.now().tasks().get(id);
        networks.put(new Task(id, "web", task.name(), "", task.nodeId(), Map.of(), task.hostPorts(), serving));
    }

    private void publish(Protocol protocol) {
        networks.put(new Service("web", "web", Map.of(), List.of(new PublishedPort(protocol, TARGET, published))));
        if (protocol == Protocol.TCP) {
            eventually("the port is served", this::served);
        }
    }

    private Socket connect() throws IOException {
        return new Socket("127.0.0.1", published);
    }

    /** Sets the contents of the fake if_inet6 file. */
    private void setIpv6Addresses(String lines) throws IOException {
        Files.writeString(files.resolve("if_inet6"), lines);
    }

    /** Returns an empty string if nothing responds on the address. */
    private String callAt(String address) throws IOException {
        try (Socket client = new Socket(address, published)) {
            return call(client);
        } catch (SocketException closed) {
            return "";
        }
    }

    /** Returns the name of the task that responds. */
    private String call() throws IOException {
        try (Socket client = connect()) {
            return call(client);
        }
    }

    private static String call(Socket client) throws IOException {
        client.shutdownOutput();
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private boolean served() throws IOException {
        try {
            return !call().isEmpty();
        } catch (SocketException e) {
            return false;
        }
    }

    private boolean refused() throws IOException {
        try (Socket client = connect()) {
            return client.getInputStream().read() < 0;
        } catch (SocketException e) {
            return true;
        }
    }

    private byte[] echoed(byte[] bytes) {
        try (Socket client = connect()) {
            Thread writer = new Thread(() -> {
                try {
                    client.getOutputStream().write(bytes);
                    client.shutdownOutput();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            writer.start();
            InputStream in = client.getInputStream();
            in.read();
            return in.readAllBytes();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the responding task and the source port that it saw, or an empty string if no task responded. */
    private String sendDatagram(DatagramSocket client) throws IOException {
        return sendDatagram(client, LOOPBACK, Duration.ofSeconds(30));
    }

    /** Returns whether any task responds. */
    private boolean responds(DatagramSocket client, InetAddress address) throws IOException {
        return !sendDatagram(client, address, Duration.ofSeconds(1)).isEmpty();
    }

    private String sendDatagram(DatagramSocket client, InetAddress address, Duration timeout) throws IOException {
        String question = " " + datagramCount.incrementAndGet();
        byte[] asked = question.getBytes(StandardCharsets.UTF_8);
        client.setSoTimeout((int) timeout.toMillis());
        client.send(new DatagramPacket(asked, asked.length, address, published));
        DatagramPacket packet = new DatagramPacket(new byte[100], 100);
        while (true) {
            try {
                client.receive(packet);
            } catch (IOException e) {
                return "";
            }
            String answer = new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
            // Skip late replies to earlier datagrams.
            if (answer.endsWith(question)) {
                return answer.substring(0, answer.length() - question.length());
            }
        }
    }

    /** Returns a reference to a driver whose service must never be requested. */
    @SuppressWarnings("unchecked")
    private static ServiceReference<NetworkDriver> reference() {
        return (ServiceReference<NetworkDriver>) Proxy.newProxyInstance(
                PublishedPortProxyTest.class.getClassLoader(),
                new Class<?>[] {ServiceReference.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return self == arguments[0];
                    }
                    if (method.getName().equals("getProperty") && arguments[0].equals(NetworkDriver.SOURCE_ADDRESS)) {
                        return "127.0.0.1";
                    }
                    throw new AssertionError(method);
                });
    }
}
