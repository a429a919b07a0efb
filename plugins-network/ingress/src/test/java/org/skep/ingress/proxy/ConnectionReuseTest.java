package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.Requires;

/** A request must never become part of the body of an earlier request. */
@Requires(HAPROXY)
class ConnectionReuseTest extends HaproxyFixture {

    private static final byte[] PART = "part".getBytes(StandardCharsets.US_ASCII);

    private KeepAliveTask task;

    /** How a client ends an HTTP/2 request before the end of its body. */
    enum Ending {
        END_STREAM,
        RESET,
        NONE
    }

    @BeforeEach
    void startTask() throws Exception {
        task = new KeepAliveTask();
        tasks.put("first", task.asTaskOf("web"));
        apply();
    }

    @AfterEach
    void stopTask() throws IOException {
        task.close();
    }

    @ParameterizedTest
    @CsvSource({
        "content-length, x-early, END_STREAM",
        "content-length, x-early, RESET",
        "content-length, x-early, NONE",
        "content-length, x-late, END_STREAM",
        "content-length, x-late, RESET",
        "x-no-length, x-early, END_STREAM",
        "x-no-length, x-early, RESET",
        "x-no-length, x-late, RESET"
    })
    void incompleteUploadOverHttp2(String length, String response, Ending ending) throws Exception {
        try (Http2Client client = new Http2Client(connect(httpPort))) {
            client.open(0, "POST", length, "9000", response, "1");
            client.send(Http2Client.DATA, 0, PART);
            awaitRequest();
            if (response.equals("x-early")) {
                assertThat(client.await(Http2Client.DATA)).startsWith("page");
            }
            switch (ending) {
                case END_STREAM -> client.send(Http2Client.DATA, Http2Client.END_STREAM, new byte[0]);
                case RESET -> client.send(Http2Client.RST_STREAM, 0, new byte[4]);
                case NONE -> {}
            }
            client.ping();

            assertLaterRequestsStaySeparate();
            // A CDN sends the requests of many clients on one connection.
            assertThat(getWithCookie(client)).startsWith("page");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 9000\r\n\r\npart",
                "Content-Length: 9000\r\nX-Late: 1\r\n\r\npart",
                "Transfer-Encoding: chunked\r\n\r\nff\r\npart",
                "Transfer-Encoding: chunked\r\nX-Late: 1\r\n\r\nff\r\npart",
                "Connection: upgrade\r\nUpgrade: other\r\nContent-Length: 9000\r\n\r\npart",
                "Connection: upgrade\r\nUpgrade: other\r\n\r\nPOST / HTTP/1.1\r\nContent-Length: 9000\r\n\r\n"
            })
    void incompleteUploadOrUpgradeOverHttp1(String rest) throws Exception {
        try (Socket client = connect(httpPort)) {
            EchoTask.write(client, "POST / HTTP/1.1\r\nHost: a.test\r\n" + rest);
            awaitRequest();
            assertLaterRequestsStaySeparate();
        }
        assertLaterRequestsStaySeparate();
    }

    @Test
    void refusedUpgradeOverHttp2() throws Exception {
        try (Http2Client client = new Http2Client(connect(httpPort))) {
            client.open(0, "CONNECT", ":protocol", "websocket", "sec-websocket-version", "13");
            byte[] request = "POST / HTTP/1.1\r\ncontent-length: 9000\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            awaitRequest();
            client.await(Http2Client.HEADERS);
            client.send(Http2Client.DATA, 0, request);
            client.send(Http2Client.DATA, Http2Client.END_STREAM, new byte[0]);
            client.ping();

            assertLaterRequestsStaySeparate();
        }
    }

    @Test
    void reusesTheConnectionAfterACompleteRequest() throws Exception {
        try (Socket client = connect(httpPort)) {
            String request = "POST / HTTP/1.1\r\nHost: a.test\r\nX-Late: 1\r\nContent-Length: 4\r\n\r\npart";
            EchoTask.write(client, request);
            assertThat(awaitRequest()).doesNotContain("connection: close");
        }
        try (Http2Client client = new Http2Client(connect(httpPort))) {
            Eventually.eventually(
                    "two requests share a connection",
                    () -> getWithCookie(client).equals(getWithCookie(client)));
        }
    }

    private String awaitRequest() throws InterruptedException {
        String head = task.heads.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(head).isNotNull();
        return head;
    }

    /** Each thread of HAProxy has its own idle connections, so one request may miss the connection. */
    private void assertLaterRequestsStaySeparate() throws IOException {
        for (int i = 0; i < 8; i++) {
            try (Http2Client other = new Http2Client(connect(httpPort))) {
                getWithCookie(other);
            }
        }
    }

    private String getWithCookie(Http2Client client) {
        try {
            task.heads.clear();
            client.open(Http2Client.END_STREAM, "GET", "cookie", "secret");
            Eventually.eventually(
                    "the task has the request", () -> !task.heads.isEmpty() || task.bodies.indexOf("secret") >= 0);
            assertThat(task.bodies).doesNotContain("secret");
            return client.await(Http2Client.DATA);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
