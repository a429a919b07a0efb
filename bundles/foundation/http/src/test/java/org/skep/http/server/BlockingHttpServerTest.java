package org.skep.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.HttpHandler;

/** Tests responses and the lifecycle of connections. */
@Timeout(60)
class BlockingHttpServerTest {

    private static final Caller ALICE = new Caller("alice", () -> Role.ADMIN, "test");
    private static final String GET = "GET /a HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final Map<String, String> TEXT = Map.of("Content-Type", "text/plain");

    private BlockingHttpServer server = new BlockingHttpServer(2, Duration.ofMinutes(1));
    private final List<Thread> threads = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        server.close();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private String send(HttpHandler handler, String... pieces) {
        MemoryConnection connection = MemoryConnection.withInput(pieces);
        server.serve(connection, ALICE, handler);
        return connection.response();
    }

    private MemoryConnection connect(HttpHandler handler) {
        MemoryConnection connection = new MemoryConnection();
        Thread thread = new Thread(() -> server.serve(connection, ALICE, handler));
        threads.add(thread);
        thread.start();
        return connection;
    }

    private static HttpHandler respondingWith(String text) {
        return exchange -> exchange.answer(200, TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void routesToLongestMatchingPath() {
        server.bindHandler(respondingWith("all"), Map.of(HttpHandler.PATH, "/"));
        server.bindHandler(respondingWith("metrics"), Map.of(HttpHandler.PATH, "/metrics"));
        HttpHandler node = respondingWith("node");
        server.bindHandler(node, Map.of(HttpHandler.PATH, "/metrics/node"));
        String[] requests = {"/metrics", "/metrics/x", "/metrics/node?x", "/metricsx", "/metrics%2fnode", "/"};

        List<String> answers = new ArrayList<>();
        for (String path : requests) {
            answers.add(routed(path));
        }
        server.unbindHandler(node);
        answers.add(routed("/metrics/node"));

        assertThat(answers).containsExactly("metrics", "metrics", "node", "all", "all", "all", "metrics");
    }

    private String routed(String path) {
        MemoryConnection connection = MemoryConnection.withInput(GET.replace("/a", path));
        server.serve(connection, ALICE);
        return connection.response().split("\r\n\r\n")[1];
    }

    /** A caller that passes its own handler, such as the dashboard, is not reported to listeners. */
    @Test
    void notifiesListenersOnlyForRegisteredHandlers() {
        List<String> heard = new ArrayList<>();
        server.bindListener(
                (exchange, status, took) -> heard.add(exchange.caller().user() + " " + status));
        server.bindHandler(respondingWith("all"), Map.of(HttpHandler.PATH, "/"));

        routed("/x");
        send(respondingWith("own"), GET);

        assertThat(heard).containsExactly("alice 200");
    }

    @Test
    void rejectsRemovedUser() {
        server.bindHandler(respondingWith("all"), Map.of(HttpHandler.PATH, "/"));
        MemoryConnection connection = MemoryConnection.withInput(GET);
        Caller gone = new Caller(
                "bob",
                () -> {
                    throw SkepException.user("USER_REMOVED", "user 'bob' may not use this node", "");
                },
                "test");

        server.serve(connection, gone);

        assertThat(connection.response())
                .startsWith("HTTP/1.1 403 Forbidden\r\n")
                .endsWith("{\"message\":\"user 'bob' may not use this node\"}\n");
    }

    @ParameterizedTest
    @CsvSource({
        "USER, X, 400",
        "USER, NOT_FOUND, 404",
        "STATE, X, 409",
        "STATE, NOT_A_MANAGER, 503",
        "RESOURCE, X, 503",
        "EXTERNAL, X, 502",
        "INTERNAL, X, 500",
        "USER, FORBIDDEN, 403"
    })
    void mapsExceptionsToErrorResponses(ErrorKind kind, String code, int status) {
        String answer = send(
                exchange -> {
                    throw new SkepException(kind, code, "no \"web\"\n", "see 'ls'", null);
                },
                GET,
                GET);

        assertThat(answer)
                .startsWith("HTTP/1.1 " + status + " ")
                .contains("\r\nContent-Type: application/json\r\n")
                .endsWith("\r\n\r\n{\"message\":\"no \\\"web\\\"\\n (see 'ls')\"}\n");
        assertThat(answer.split("HTTP/1.1 ", -1))
                .as("the connection stays open")
                .hasSize(3);
    }

    @Test
    void internalErrorRevealsNoDetails() {
        String answer = send(
                exchange -> {
                    throw new IllegalStateException("hunter2");
                },
                GET);
        assertThat(answer).startsWith("HTTP/1.1 500 ").contains("{\"message\":").doesNotContain("hunter2");
        assertThat(send(exchange -> {}, GET)).startsWith("HTTP/1.1 500 ");
    }

    @Test
    void streamsResponseInChunks() {
        HttpHandler counting = exchange -> {
            try (OutputStream out = exchange.stream(200, TEXT)) {
                out.write("one".getBytes(StandardCharsets.UTF_8));
                out.write(" two".getBytes(StandardCharsets.UTF_8));
                out.flush();
                out.write("three".getBytes(StandardCharsets.UTF_8));
            }
        };

        assertThat(send(counting, GET, GET))
                .containsPattern(
                        "(?s)Transfer-Encoding: chunked\r\n\r\n7\r\none two\r\n5\r\nthree\r\n0\r\n\r\nHTTP/1.1 200 "
                                + ".*\r\n0\r\n\r\n$");
        assertThat(send(counting, GET.replace("1.1", "1.0")))
                .contains("Connection: close\r\n")
                .doesNotContain("chunked")
                .endsWith("\r\n\r\none twothree");
        assertThat(send(counting, GET.replace("GET", "HEAD"))).endsWith("chunked\r\n\r\n");
    }

    @Test
    void dropsHopByHopHeadersOfProxiedResponse() {
        Map<String, String> other = Map.of("Content-Length", "77", "connection", "close", "X-Other", "y");
        assertThat(send(exchange -> exchange.answer(200, other, new byte[0]), GET))
                .contains("X-Other: y\r\n", "Content-Length: 0\r\n")
                .doesNotContain("77", "close");
        assertThat(send(exchange -> exchange.answer(200, Map.of("X", "a\r\nY: b"), new byte[0]), GET))
                .startsWith("HTTP/1.1 500 ")
                .doesNotContain("Y: b");
    }

    @Test
    void discardsUnreadBodyOrClosesConnection() {
        String post = "POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: ";
        String small = post + "3\r\n\r\nabc" + GET;
        String large = post + "3000000\r\n\r\nabc" + GET;

        assertThat(send(respondingWith("ok"), small).split("HTTP/1.1 200", -1)).hasSize(3);
        assertThat(send(respondingWith("ok"), large).split("HTTP/1.1 200", -1)).hasSize(2);
    }

    @Test
    void handlerCanHijackConnection() throws Exception {
        MemoryConnection connection = connect(exchange -> {
            try (Connection raw = exchange.takeOver(101, Map.of("Connection", "Upgrade", "Upgrade", "tcp"))) {
                byte[] buffer = new byte[100];
                int length = 0;
                for (int count = 0; count >= 0; count = raw.read(buffer, length, 100 - length)) {
                    length += count;
                }
                // The client has half-closed the connection, and must still receive the response.
                raw.write(buffer, 0, length);
                raw.endOutput();
            }
        });

        connection.send(GET + "first ");
        connection.send("second");
        connection.send("");

        eventually("the connection is closed", connection::closed);
        assertThat(connection.response())
                .isEqualTo("HTTP/1.1 101 UPGRADED\r\n"
                        + connection.response().lines().skip(1).limit(2).reduce("", (a, b) -> a + b + "\r\n")
                        + "\r\nfirst second")
                .contains("Upgrade: tcp\r\n");
    }

    @Test
    void idleStreamEndsWhenClientDisconnects() {
        CountDownLatch ended = new CountDownLatch(1);
        MemoryConnection connection = connect(exchange -> {
            try (OutputStream out = exchange.stream(200, TEXT)) {
                eventually("the client has disconnected", exchange::abandoned);
                ended.countDown();
            }
        });
        connection.send(GET);
        eventually("the response headers are sent", () -> connection.response().contains("chunked"));
        assertThat(ended.getCount()).isEqualTo(1);

        connection.send("");

        eventually("the handler has returned", () -> ended.getCount() == 0);
    }

    @Test
    void servesRequestReceivedDuringIdleStream() {
        MemoryConnection connection = connect(exchange -> {
            if (exchange.path().equals("/a")) {
                try (OutputStream out = exchange.stream(200, TEXT)) {
                    for (int i = 0; i < 10; i++) {
                        assertThat(exchange.abandoned()).isFalse();
                        Thread.onSpinWait();
                    }
                }
            } else {
                respondingWith("next").handle(exchange);
            }
        });
        connection.send(GET);
        connection.send(GET.replace("/a", "/b"));

        eventually("both responses are sent", () -> connection.response().endsWith("next"));
    }

    @Test
    void slowRequestHeadTimesOut() throws InterruptedException {
        server.close();
        server = new BlockingHttpServer(2, Duration.ofMillis(50));
        MemoryConnection idle = connect(respondingWith("ok"));
        MemoryConnection slow = connect(respondingWith("ok"));

        slow.send("GET /a HTTP/1.1\r\n");

        eventually("the slow connection is closed", slow::closed);
        assertThat(idle.closed()).isFalse();
    }

    @Test
    void evictsLongestIdleConnectionAtLimit() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        CountDownLatch busy = new CountDownLatch(2);
        HttpHandler slow = exchange -> {
            busy.countDown();
            try {
                done.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            respondingWith("ok").handle(exchange);
        };
        MemoryConnection first = connect(slow);
        first.send(GET);
        eventually("the handler is running", () -> busy.getCount() == 1);
        MemoryConnection idle = connect(respondingWith("ok"));
        idle.send(GET);
        eventually("the connection is idle", () -> idle.response().endsWith("ok") && idle.waitingForInput());

        MemoryConnection second = connect(slow);
        second.send(GET);
        busy.await();
        String refused = send(respondingWith("ok"), GET);

        assertThat(idle.closed()).isTrue();
        assertThat(refused).startsWith("HTTP/1.1 503 ").contains("too many connections");
        done.countDown();
        eventually(
                "both responses are sent",
                () -> first.response().endsWith("ok") && second.response().endsWith("ok"));
    }

    @Test
    void stoppingInterruptsHandlers() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        MemoryConnection connection = connect(exchange -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
                throw new IOException(e);
            }
        });
        connection.send(GET);
        begun.await();

        server.close();

        interrupted.await();
        assertThat(connection.closed()).isTrue();
    }
}
