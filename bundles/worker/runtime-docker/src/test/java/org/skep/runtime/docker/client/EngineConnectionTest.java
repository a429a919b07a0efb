package org.skep.runtime.docker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.node.EngineAddress;

/** Tests raw connections against a stub server. */
class EngineConnectionTest {

    private ServerSocket engine;

    @BeforeEach
    void listen() throws IOException {
        engine = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        engine.close();
    }

    /** Accepts one connection, sends the response, and returns everything that the client sent. */
    private CompletableFuture<String> respondWith(String response) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket caller = engine.accept()) {
                caller.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
                caller.shutdownOutput();
                return new String(caller.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private EngineAddress address() {
        return EngineAddress.of("tcp://127.0.0.1:" + engine.getLocalPort());
    }

    private EngineConnection open(String body) throws IOException {
        return EngineConnection.open(address(), "POST", "/x", Map.of("A", "b"), body);
    }

    @Test
    void sendsRequestAndReadsResponse() throws Exception {
        CompletableFuture<String> heard = respondWith("HTTP/1.1 200 OK\r\nX: y\r\n\r\n{\"a\":1}");
        try (EngineConnection connection = open("{}")) {
            assertThat(connection.body()).isEqualTo("{\"a\":1}");
        }
        assertThat(heard.join())
                .startsWith("POST /x HTTP/1.1\r\n")
                .contains("\r\nA: b\r\n", "\r\nContent-Length: 2\r\n")
                .endsWith("\r\n\r\n{}");
    }

    @Test
    void writesInputUntilHalfClose() throws Exception {
        CompletableFuture<String> heard = respondWith("HTTP/1.1 200 OK\r\n\r\nhello");
        try (EngineConnection connection = open("")) {
            assertThat(connection.body()).isEqualTo("hello");
            connection.call().write("more".getBytes(StandardCharsets.US_ASCII), 4);
            connection.call().endOutput();
            assertThat(heard.join()).endsWith("\r\n\r\nmore");
        }
    }

    @Test
    void throwsOnErrorStatus() {
        respondWith("HTTP/1.1 409 Conflict\r\n\r\n{\"message\":\"it is not running\"}");
        assertThatThrownBy(() -> open(""))
                .isInstanceOfSatisfying(
                        ConflictException.class,
                        e -> assertThat(EngineErrors.toLine(e)).isEqualTo("it is not running"));
    }

    @Test
    void doesNotWaitForBodyOfHeadRequest() {
        respondWith("HTTP/1.1 404 Not Found\r\nContent-Length: 20\r\n\r\n");
        assertThatThrownBy(() -> EngineConnection.open(address(), "HEAD", "/x", Map.of(), ""))
                .isInstanceOf(NotFoundException.class);
    }

    @Test
    void rejectsNonHttpResponse() {
        respondWith("220 mail.example.com ESMTP\r\n\r\n");
        assertThatThrownBy(() -> open("")).isInstanceOf(IOException.class).hasMessageContaining("not valid HTTP");
        respondWith("nothing that ends");
        assertThatThrownBy(() -> open("")).isInstanceOf(IOException.class);
    }
}
