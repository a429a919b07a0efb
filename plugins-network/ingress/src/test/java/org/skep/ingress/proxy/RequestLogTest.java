package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.Requires;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.traffic.Counts;
import org.skep.ingress.traffic.LogFilter;
import org.skep.ingress.traffic.LogQuery;
import org.skep.ingress.traffic.LogReceiver;
import org.skep.ingress.traffic.NodeTraffic;
import org.skep.ingress.traffic.OpenRequests;
import org.skep.ingress.traffic.Request;
import org.skep.ingress.traffic.RevisionTrafficQuery;
import org.skep.ingress.traffic.TrafficMetrics;
import org.skep.ingress.traffic.TrafficQuery;

/** Follows requests from HAProxy to the counters and the access log. */
@Requires(HAPROXY)
class RequestLogTest extends HaproxyFixture {

    private NodeTraffic traffic;

    @BeforeEach
    void listen() throws IOException {
        traffic = new NodeTraffic(directory);
        files.create();
        assertThat(traffic.listen(new InetSocketAddress(LogReceiver.ADDRESS, httpPort), files.logToken()))
                .isEmpty();
    }

    @AfterEach
    void close() {
        traffic.close();
    }

    private List<Request> awaitLog(int count) throws Exception {
        LogQuery.Arguments all =
                new LogQuery.Arguments(new LogFilter("", Instant.EPOCH, List.of()), Optional.empty(), 100);
        LogQuery query = new LogQuery(traffic);
        Eventually.eventually(
                count + " requests are logged",
                () -> query.handle(all).requests().size() >= count);
        return query.handle(all).requests();
    }

    private Counts counts(String route) {
        return new TrafficQuery(traffic)
                .handle(new TrafficQuery.Arguments(Duration.ofMinutes(1)))
                .routes()
                .get(route);
    }

    @Test
    void logsEachRequestWithItsTaskOrReason() throws Exception {
        route("none", "a.test/down:80");
        route("web", "a.test/secret:80,allow=192.0.2.1");
        route("web", "closed.test:80");
        route("web", "quiet.test:80,log=false");
        maintenance = List.of(new Maintenance("closed.test", "Later"));
        apply();

        get("quiet.test", "/");
        get("a.test", "/x?token=hunter2");
        get("a.test", "/fail");
        get("a.test", "/down");
        get("a.test", "/secret");
        get("closed.test", "/");
        get("b.test", "/y");

        assertThat(awaitLog(6))
                .extracting(line -> String.join(
                                " ",
                                line.client(),
                                line.method(),
                                line.host(),
                                line.path(),
                                line.status() + "",
                                line.task(),
                                line.reason())
                        .strip())
                .containsExactlyInAnyOrder(
                        "127.0.0.1 GET a.test /x 200 first",
                        "127.0.0.1 GET a.test /fail 500 first",
                        "127.0.0.1 GET a.test /down 503 - no task accepted the connection",
                        "127.0.0.1 GET a.test /secret 403 - client not allowed",
                        "127.0.0.1 GET closed.test / 503 - maintenance",
                        "127.0.0.1 GET b.test /y 404 - no route");
        assertThat(counts("a.test").byClass()).containsExactly(0L, 1L, 0L, 0L, 1L);
        assertThat(counts("a.test/down").connectionErrors()).isEqualTo(1);
        assertThat(counts("closed.test").errors()).isZero();
        Eventually.eventually("the unlogged request is counted", () -> counts("quiet.test") != null);
        assertThat(counts("quiet.test").requests()).isEqualTo(1);
    }

    /** Sends a request, and returns its log line instead of passing the line to the daemon. */
    private DatagramPacket interceptLine() throws IOException {
        traffic.stopListening();
        DatagramPacket line = new DatagramPacket(new byte[LogReceiver.MAX_BYTES], LogReceiver.MAX_BYTES);
        InetSocketAddress address = new InetSocketAddress(LogReceiver.ADDRESS, httpPort);
        try (DatagramSocket interceptor = new DatagramSocket(address)) {
            interceptor.setSoTimeout(TIMEOUT_MILLIS);
            get("a.test", "/");
            interceptor.receive(line);
        }
        line.setSocketAddress(address);
        return line;
    }

    @Test
    void lineHasTheFieldsThatThePreviousReleaseReads() throws Exception {
        apply();

        DatagramPacket line = interceptLine();

        // That release looks only for the flag "q" in the field after the server.
        assertThat(new String(line.getData(), 0, line.getLength(), StandardCharsets.US_ASCII).strip())
                .matches("\\S+ 127.0.0.1 \\S+ 200 \\d+ \\d+ -- first-\\S+ [^q ]+ a.test a.test GET /");
    }

    @Test
    void requestKeepsItsTimeIfTheDaemonReadsTheLineLate() throws Exception {
        apply();
        long started = System.currentTimeMillis();
        DatagramPacket line = interceptLine();
        long ended = System.currentTimeMillis();
        Eventually.eventually("the clock advances", () -> System.currentTimeMillis() > ended);

        assertThat(traffic.listen(new InetSocketAddress(LogReceiver.ADDRESS, httpPort), files.logToken()))
                .isEmpty();
        try (DatagramSocket sender = new DatagramSocket()) {
            sender.send(line);
        }

        // A thread of HAProxy reads the clock when it wakes up, which can be before the request.
        assertThat(awaitLog(1).get(0).time()).isBetween(started - 60_000, ended);
    }

    @Test
    void requestsAndOtherProgramsCannotForgeLines() throws Exception {
        apply();
        try (DatagramSocket other = new DatagramSocket()) {
            byte[] line =
                    "x 1.1.1.1 1.1.1.1 200 1 1 -- - - a.test a.test GET /forged".getBytes(StandardCharsets.US_ASCII);
            other.send(new DatagramPacket(line, line.length, new InetSocketAddress(LogReceiver.ADDRESS, httpPort)));
        }
        get("a.test", "/\u001b[2J");
        get("a b\u001b.test", "/");
        get("a.test", "/%0a%1b");

        assertThat(awaitLog(3))
                .hasSize(3)
                .allSatisfy(request -> assertThat(request.method() + request.host() + request.path())
                        .matches("[!-~]+")
                        .doesNotContain("forged"));
    }

    @Test
    void countsEveryRequestAcrossAReload() throws Exception {
        apply();
        List<Path> sockets = sockets();
        try (Socket open = connect(httpPort)) {
            EchoTask.write(open, "POST / HTTP/1.0\r\nHost: a.test\r\nContent-Length: 1\r\n\r\n");
            get("a.test", "/before");
            trustedProxies = List.of("192.0.2.0/24");
            apply();
            get("a.test", "/after");
            // The old process ends this request.
            EchoTask.write(open, "x");
            assertThat(EchoTask.readHead(EchoTask.reader(open))).contains("200 OK");
        }

        assertThat(sockets()).isNotEqualTo(sockets);
        awaitLog(3);
        assertThat(new TrafficMetrics(traffic).metrics())
                .filteredOn(metric -> metric.name().endsWith("_requests"))
                .extracting(metric ->
                        metric.name() + " " + metric.labels().getOrDefault("task", "-") + " " + metric.value())
                .containsExactly(
                        "route_uncounted_requests - 0.0",
                        "route_unlogged_requests - 0.0",
                        "route_requests - 3.0",
                        "route_task_requests first 3.0");
    }

    @Test
    void countsUnansweredRequestsThatHaproxyDoesNotLog() throws Exception {
        apply();
        AdminSocket socket = new Haproxy(files).findRunning().orElseThrow();
        UnansweredRequests unanswered = new UnansweredRequests(traffic);
        unanswered.poll(socket, plan());
        get("a.test", "/fail");
        assertThat(get("a.test", "/crash")).contains("502");
        try (Socket stream = connect(httpPort);
                Socket kept = connect(httpPort)) {
            EchoTask.write(stream, "POST / HTTP/1.0\r\nHost: a.test\r\nContent-Length: 1\r\n\r\n");
            first.awaitRequest("POST /");
            get("a.test", "/");
            unanswered.poll(socket, plan());
            EchoTask.write(stream, "x");
            assertThat(EchoTask.readHead(EchoTask.reader(stream))).contains("200 OK");
            EchoTask.write(kept, "GET / HTTP/1.1\r\nHost: a.test\r\n\r\n");
            request(kept, "a.test", "/crash", "");
        }
        awaitLog(5);

        Eventually.eventually("the request is counted", () -> {
            unanswered.poll(socket, plan());
            return counts("a.test").errors() >= 3;
        });
        unanswered.poll(socket, plan());
        assertThat(counts("a.test").errors()).isEqualTo(3);
        assertThat(counts("a.test").requests()).isEqualTo(6);
    }

    @Test
    void countsFailuresThatHaveNoStatusOfClass5xx() throws Exception {
        apply();
        get("a.test", "/grpc/0");
        get("a.test", "/grpc/5");
        get("a.test", "/grpc/13");
        get("a.test", "/truncated");
        try (Socket client = connect(httpPort)) {
            EchoTask.write(client, "GET /hang HTTP/1.1\r\nHost: a.test\r\n\r\n");
            first.awaitRequest("GET /hang");
            client.setSoTimeout(1_200);
            assertThatThrownBy(() -> client.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }

        List<Request> log = awaitLog(5);
        assertThat(counts("a.test").errors()).as("%s", log).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsRequestsThatStillWait(boolean reload) throws Exception {
        apply();
        AdminSocket socket = new Haproxy(files).findRunning().orElseThrow();
        UnansweredRequests unanswered = new UnansweredRequests(traffic);
        unanswered.poll(socket, plan());
        RevisionTrafficQuery.Arguments update = new RevisionTrafficQuery.Arguments(
                Map.of("web", new RevisionTrafficQuery.Update(List.of(), List.of("first"), Duration.ofHours(1))));
        Callable<OpenRequests> open = () -> {
            unanswered.poll(new Haproxy(files).findRunning().orElseThrow(), plan());
            return new RevisionTrafficQuery(traffic)
                    .handle(update)
                    .updates()
                    .get("web")
                    .details()
                    .newOpen();
        };

        try (Socket hanging = connect(httpPort);
                Socket stalled = connect(httpPort);
                Socket webSocket = connect(httpPort);
                Socket stream = connect(httpPort)) {
            EchoTask.write(stalled, "GET /stall HTTP/1.1\r\nHost: a.test\r\n\r\n");
            EchoTask.readHead(EchoTask.reader(stalled));
            EchoTask.write(
                    webSocket,
                    "GET / HTTP/1.1\r\nHost: a.test\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
                            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
            assertThat(EchoTask.readHead(EchoTask.reader(webSocket))).contains("101");
            EchoTask.write(stream, "GET / HTTP/1.1\r\nHost: a.test\r\nAccept: text/event-stream\r\n\r\n");
            EchoTask.readHead(EchoTask.reader(stream));
            EchoTask.write(hanging, "GET /hang HTTP/1.1\r\nHost: a.test\r\n\r\n");
            Eventually.eventually("the request waits", () -> open.call().equals(new OpenRequests(1, 0, 1, 0)));
            Eventually.eventually("the request is overdue", () -> open.call().equals(new OpenRequests(1, 1, 1, 0)));
            if (reload) {
                trustedProxies = List.of("192.0.2.0/24");
                apply();
                assertThat(open.call()).isEqualTo(new OpenRequests(0, 0, 2, 2));
                get("a.test", "/");
            }
        }
        Eventually.eventually("no request waits", () -> open.call().equals(new OpenRequests(0, 0, 0, reload ? 0 : 2)));
    }
}
