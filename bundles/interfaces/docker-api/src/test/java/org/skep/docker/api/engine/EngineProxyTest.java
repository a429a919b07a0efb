package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.Role;
import org.skep.docker.api.http.EngineResponse;

/** Tests the proxy between a client and a fake engine, over real sockets. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EngineProxyTest {

    private static final int MEGABYTE = 1 << 20;
    private static final String UPGRADE_RESPONSE =
            "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
    private static final String ATTACH =
            "POST /containers/c1/attach?stream=1 HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";

    private static final String ON_TWO_NETWORKS =
            "{\"NetworkingConfig\":{\"EndpointsConfig\":{\"back\":{},\"front\":{}}},"
                    + "\"HostConfig\":{\"NetworkMode\":\"front\"}}";

    @TempDir
    Path directory;

    private FakeEngine engine;
    private ProxySocket proxy;

    @BeforeEach
    void open() throws IOException {
        engine = new FakeEngine(directory.resolve("engine"));
        proxy = new ProxySocket(directory, null);
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        engine.close();
    }

    @Test
    void forwardsRequestsAndResponsesUnchanged() throws IOException {
        CompletableFuture<String> body = new CompletableFuture<>();
        engine.respondWith(client -> {
            body.complete(client.readString(2));
            client.send("HTTP/1.1 201 Created\r\nX-More: yes\r\nContent-Length: 10\r\n\r\n{\"Id\":\"c\"}");
        });

        String answer = proxy.send("POST /containers/create?name=a%20b HTTP/1.1\r\nX-Registry-Auth: abc\r\n"
                + "Authorization: for-skep\r\nContent-Length: 2\r\n\r\n{}");

        assertThat(engine.heads().get(0))
                .startsWith("POST /v1.41/containers/create?name=a%20b HTTP/1.1\n")
                .contains("X-Registry-Auth: abc\n", "Content-Length: 2\n")
                .doesNotContain("for-skep");
        assertThat(body).isCompletedWithValue("{}");
        assertThat(answer)
                .startsWith("HTTP/1.1 201 Created\r\n")
                .contains("X-More: yes\r\n")
                .endsWith("\r\n\r\n{\"Id\":\"c\"}");
    }

    @Test
    void removesSecretVariablesFromInspect() throws IOException {
        String json =
                "{\"Config\":{\"Env\":[\"A=1\",\"KEY=hunter2\"],\"Labels\":{\"org.skep.secret-variable.KEY\":\"/f\"}}}";
        engine.respondWith("HTTP/1.1 200 OK\r\nContent-Length: " + json.length() + "\r\n\r\n" + json);

        assertThat(proxy.send("GET /containers/c1/json HTTP/1.1\r\n\r\n"))
                .contains("\"Env\":[\"A=1\"]")
                .doesNotContain("hunter2");
    }

    @Test
    void renegotiatesVersionWhenEngineChanges() throws IOException {
        engine.respondWith("HTTP/1.1 200 OK\r\nServer: Docker/20.10.24 (linux)\r\nContent-Length: 0\r\n\r\n");
        proxy.send("GET /images/json HTTP/1.1\r\n\r\n");
        engine.setVersions("Docker/29.1.0 (linux)", "1.45", "1.52");
        engine.respondWith("HTTP/1.1 200 OK\r\nServer: Docker/29.1.0 (linux)\r\nContent-Length: 0\r\n\r\n");
        proxy.send("GET /images/json HTTP/1.1\r\n\r\n");
        proxy.send("GET /images/json HTTP/1.1\r\n\r\n");

        assertThat(engine.heads()).extracting(head -> head.split("/")[1]).containsExactly("v1.41", "v1.41", "v1.45");
    }

    @Test
    void retriesRequestRejectedForStaleVersion() throws IOException {
        engine.respondWith("HTTP/1.1 200 OK\r\nServer: Docker/20.10.24 (linux)\r\nContent-Length: 0\r\n\r\n");
        proxy.send("GET /images/json HTTP/1.1\r\n\r\n");
        engine.setVersions("Docker/29.1.0 (linux)", "1.45", "1.52");
        engine.respondWith(
                client -> client.send("HTTP/1.1 " + (engine.heads().size() == 2 ? "400 Bad Request" : "200 OK")
                        + "\r\nServer: Docker/29.1.0 (linux)\r\nContent-Length: 0\r\n\r\n"));

        try (EngineResponse answer = proxy.proxy().request("GET", "/info", new byte[0])) {
            assertThat(answer.status()).isEqualTo(200);
        }
        assertThat(engine.heads()).extracting(head -> head.split("/")[1]).containsExactly("v1.41", "v1.41", "v1.51");
    }

    @Test
    void connectsExtraNetworksOnOldEngine() throws IOException {
        List<String> bodies = new ArrayList<>();
        engine.respondWith(client -> {
            String head = engine.heads().get(bodies.size());
            bodies.add(client.readString(Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*", "$1"))));
            boolean refused = bodies.getLast().contains("\"back\":{},\"front\"");
            String answer = refused ? "{\"message\":\"one at a time\"}" : "{\"Id\":\"c1\"}";
            client.send("HTTP/1.1 " + (refused ? "400 Bad Request" : "201 Created") + "\r\nContent-Length: "
                    + answer.length() + "\r\n\r\n" + answer);
        });

        assertThat(proxy.post(
                        "/containers/create?name=web",
                        "{\"HostConfig\":{\"NetworkMode\":\"front\"},\"NetworkingConfig\":{\"EndpointsConfig\":{"
                                + "\"back\":{},\"front\":{\"Aliases\":[\"web\"]}}}}"))
                .startsWith("HTTP/1.1 201")
                .contains("{\"Id\":\"c1\"}");
        assertThat(engine.heads())
                .extracting(head -> head.split(" ")[1])
                .containsExactly(
                        "/v1.41/containers/create?name=web",
                        "/v1.41/containers/create?name=web",
                        "/v1.41/networks/back/connect");
        assertThat(bodies.get(1)).contains("\"EndpointsConfig\":{\"front\":{\"Aliases\":[\"web\"]}}");
        assertThat(bodies.get(2)).contains("\"Container\":\"c1\"");
    }

    @Test
    void removesContainerWhenExtraNetworkFails() throws IOException {
        List<String> answers = List.of(
                "400 Bad Request\r\n\r\n{\"message\":\"one at a time\"}",
                "201 Created\r\n\r\n{\"Id\":\"c1\"}",
                "404 Not Found\r\n\r\n{\"message\":\"network back not found\"}",
                "500 Internal Server Error\r\n\r\n{\"message\":\"busy\"}");
        engine.respondWith(client -> {
            String head = engine.heads().getLast();
            client.readString(Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*|.*", "0$1")));
            client.send("HTTP/1.1 " + answers.get(engine.heads().size() - 1));
        });

        assertThat(proxy.post("/containers/create", ON_TWO_NETWORKS)).contains("network back not found");
        assertThat(engine.heads()).last().asString().startsWith("DELETE /v1.41/containers/c1?v=1 ");
    }

    @Test
    void doesNotRetryCreateOnNewEngine() throws IOException {
        engine.setVersions("Docker/29.1.0 (linux)", "1.44", "1.52");
        engine.respondWith(
                "HTTP/1.1 404 Not Found\r\nServer: Docker/29.1.0 (linux)\r\n\r\n{\"message\":\"No such image\"}");

        assertThat(proxy.post("/containers/create", ON_TWO_NETWORKS)).contains("No such image");
        assertThat(engine.heads()).hasSize(1);
    }

    @Test
    void connectsExtraNetworksForOldClient() throws IOException {
        engine.setVersions("Docker/29.1.0 (linux)", "1.24", "1.52");
        engine.respondWith(client -> {
            String head = engine.heads().getLast();
            client.readString(Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*", "$1")));
            client.send(
                    head.contains("/v1.41/")
                            ? "HTTP/1.1 400 Bad Request\r\n\r\n{\"message\":\"multiple network endpoints\"}"
                            : "HTTP/1.1 201 Created\r\n\r\n{\"Id\":\"c1\"}");
        });
        proxy.version = "1.41";

        assertThat(proxy.post("/containers/create", ON_TWO_NETWORKS)).startsWith("HTTP/1.1 201");
    }

    @Test
    void translatesSwarmNetworkIds() throws IOException {
        engine.setNetworks("[{\"Id\":\"e4e4\",\"Labels\":{\"org.skep.network\":\"front1\"}}]");
        engine.respondWith("HTTP/1.1 200 OK\r\n\r\n[{\"NetworkID\":\"e4e4\"}]");

        assertThat(proxy.send("GET /containers/json?filters=front1 HTTP/1.1\r\n\r\n"))
                .endsWith("[{\"NetworkID\":\"front1\"}]");
        assertThat(engine.heads().get(0)).startsWith("GET /v1.41/containers/json?filters=e4e4 ");
    }

    @Test
    void createAcceptsSwarmNetworkId() throws IOException {
        engine.setVersions("Docker/29.1.0 (linux)", "1.44", "1.52");
        engine.setNetworks("[{\"Id\":\"e4e4\",\"Labels\":{\"org.skep.network\":\"d5fi970rc0y8x2m4\"}}]");
        List<String> bodies = takeBodies();

        for (String id : List.of("d5fi970rc0y8", "d5fi970rc0y8x2m4")) {
            proxy.post(
                    "/containers/create",
                    "{\"Env\":[\"NET=" + id + "\"],\"HostConfig\":{\"NetworkMode\":\"" + id + "\"},"
                            + "\"NetworkingConfig\":{\"EndpointsConfig\":{\"" + id + "\":{},\"front\":{}}}}");
            assertThat(bodies.remove(0).strip())
                    .isEqualTo("{\"Env\":[\"NET=" + id + "\"],\"HostConfig\":{\"NetworkMode\":\"e4e4\"},"
                            + "\"NetworkingConfig\":{\"EndpointsConfig\":{\"e4e4\":{},\"front\":{}}}}");
        }
    }

    private List<String> takeBodies() {
        List<String> bodies = new CopyOnWriteArrayList<>();
        engine.respondWith(client -> {
            String head = engine.heads().getLast();
            bodies.add(client.readString(Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*", "$1"))));
            client.send("HTTP/1.1 201 Created\r\n\r\n{\"Id\":\"c1\"}");
        });
        return bodies;
    }

    @Test
    void copiesMacAddressForOldEngine() throws IOException {
        List<String> bodies = takeBodies();
        String body = "{\"HostConfig\":{\"NetworkMode\":\"default\"},\"NetworkingConfig\":{\"EndpointsConfig\":"
                + "{\"default\":{\"MacAddress\":\"02:42:ac:11:00:99\"}}}}";

        proxy.post("/containers/create", body);
        proxy.version = "1.43";
        proxy.post("/containers/create", body);

        assertThat(bodies.get(0)).contains("}},\"MacAddress\":\"02:42:ac:11:00:99\"}");
        assertThat(bodies.get(1)).isEqualTo(body);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"Healthcheck\":{\"StartInterval\":2000000000}}",
                "{\"HostConfig\":{\"Mounts\":[{\"BindOptions\":{\"ReadOnlyForceRecursive\":true}}]}}"
            })
    void rejectsOptionsThatOldEngineWouldIgnore(String body) throws IOException {
        assertThat(proxy.post("/containers/create", body))
                .startsWith("HTTP/1.1 400")
                .contains("requires API v1.44 or later, and the Docker Engine of this node has v1.41");
        assertThat(engine.heads()).isEmpty();
    }

    @Test
    void relaysOutputAfterInputEnds() throws IOException {
        engine.respondWith(client -> {
            client.send(UPGRADE_RESPONSE);
            client.send(client.readAll().lines().count() + "\n");
        });

        try (RawConnection client = proxy.client()) {
            client.send(ATTACH);
            assertThat(client.readHead()).startsWith("HTTP/1.1 101").contains("Upgrade: tcp\n");
            client.send("line\n".repeat(200_000));
            client.endOutput();
            assertThat(client.readAll()).isEqualTo("200000\n");
        }
    }

    @Test
    void relaysOutputWithoutClientInput() throws IOException {
        engine.respondWith(client -> {
            client.send("HTTP/1.1 200 OK\r\nContent-Type: application/vnd.docker.raw-stream\r\n\r\n");
            client.readAll();
            client.send("line\n".repeat(200_000));
        });

        try (RawConnection client = proxy.client()) {
            client.send("POST /containers/c1/attach HTTP/1.1\r\nHost: x\r\n\r\n");
            client.endOutput();
            assertThat(client.readHead()).startsWith("HTTP/1.1 200");
            assertThat(client.readAll()).hasLineCount(200_000);
        }
    }

    @Test
    void slowClientAppliesBackpressure() throws IOException {
        AtomicLong sentBytes = new AtomicLong();
        engine.respondWith(client -> {
            client.send("HTTP/1.1 200 OK\r\nContent-Length: " + 16L * MEGABYTE + "\r\n\r\n");
            for (int i = 0; i < 256; i++) {
                client.send(new byte[MEGABYTE / 16]);
                sentBytes.addAndGet(MEGABYTE / 16);
            }
        });

        try (RawConnection client = proxy.client()) {
            client.send("GET /images/get HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
            client.readHead();
            assertBuffersAtMost(2 * MEGABYTE, sentBytes);
            assertThat(client.input().transferTo(OutputStream.nullOutputStream()))
                    .isGreaterThanOrEqualTo(16L * MEGABYTE);
        }
    }

    @Test
    void slowEngineAppliesBackpressure() throws Exception {
        CompletableFuture<Void> reads = new CompletableFuture<>();
        engine.respondWith(client -> {
            reads.join();
            long length = 0;
            for (int chunk = size(client); chunk > 0; chunk = size(client)) {
                client.input().skipNBytes(chunk + 2L);
                length += chunk;
            }
            client.send("HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\n" + length);
        });

        try (RawConnection client = proxy.client()) {
            AtomicLong sentBytes = new AtomicLong();
            client.send("POST /images/load HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            CompletableFuture<Void> saying = CompletableFuture.runAsync(() -> {
                try {
                    for (int i = 0; i < 256; i++) {
                        client.send("10000\r\n");
                        client.send(new byte[MEGABYTE / 16]);
                        client.send("\r\n");
                        sentBytes.addAndGet(MEGABYTE / 16);
                    }
                    client.send("0\r\n\r\n");
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertBuffersAtMost(2 * MEGABYTE, sentBytes);
            reads.complete(null);
            saying.get();
            assertThat(client.readHead()).startsWith("HTTP/1.1 200");
            assertThat(client.readString(8)).isEqualTo(Long.toString(16L * MEGABYTE));
        }
    }

    private static int size(RawConnection client) throws IOException {
        return Integer.parseInt(client.readLine(), 16);
    }

    /** Without backpressure, the sender would be far beyond the limit by the time of the check. */
    private static void assertBuffersAtMost(long maxBytes, AtomicLong sentBytes) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(300);
        while (System.nanoTime() < end) {
            assertThat(sentBytes.get()).isLessThanOrEqualTo(maxBytes);
            Thread.onSpinWait();
        }
    }

    @Test
    void truncatedResponseIsNotCompleted() throws IOException {
        engine.respondWith("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n");

        assertThat(proxy.send("GET /images/get HTTP/1.1\r\n\r\n")).endsWith("5\r\nhello\r\n");
    }

    @Test
    void errorNamesUnresponsiveEngine() throws IOException {
        engine.respondWith(client -> {});

        assertThat(proxy.send("GET /containers/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 503")
                .contains("the Docker Engine at unix://" + directory.resolve("engine") + " does not answer");
    }

    @Test
    void closesEngineConnectionWhenClientDisconnects() throws Exception {
        CompletableFuture<String> left = new CompletableFuture<>();
        engine.respondWith(client -> {
            client.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
            left.complete(client.readAll());
        });

        try (RawConnection client = proxy.client()) {
            client.send("GET /containers/c1/logs?follow=1 HTTP/1.1\r\nHost: x\r\n\r\n");
            assertThat(client.readHead()).startsWith("HTTP/1.1 200");
        }

        assertThat(left.get()).isEmpty();
    }

    @Test
    void unreachableEngineGivesErrorInsteadOfEmptyList() throws IOException {
        engine.close();

        for (String asked : List.of("GET /containers/json", "GET /images/web/json", "POST /containers/create")) {
            assertThat(proxy.send(asked + " HTTP/1.1\r\n\r\n"))
                    .as(asked)
                    .startsWith("HTTP/1.1 503")
                    .contains("unix://" + directory.resolve("engine"));
        }
    }

    @Test
    void listsNoContainersWithoutEngine() throws IOException {
        proxy.close();
        proxy = new ProxySocket(directory, null, "process");

        assertThat(proxy.send("GET /containers/json?all=1 HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 200")
                .endsWith("\r\n\r\n[]\n");
        assertThat(proxy.send("GET /images/team/app/json HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 404")
                .contains("no such image: team/app (");
        assertThat(proxy.send("POST /containers/create HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 503")
                .contains("it has no Docker Engine");
    }

    @Test
    void rejectsOwnApiAsEngine() throws IOException {
        engine.setVersions("Skep/0.1.0 (linux)", "1.24", "1.51");

        assertThat(proxy.send("POST /containers/create HTTP/1.1\r\n\r\n"))
                .contains("is Skep's own API, not a Docker Engine (set the engine's address with --docker-host)");
        assertThat(engine.heads()).isEmpty();
    }

    @Test
    void onlyAdminsCreateContainers() throws IOException {
        proxy.role = Role.OPERATOR;

        assertThat(proxy.send("POST /containers/create HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 403")
                .contains("needs the role admin (anna is operator)");
        assertThat(engine.heads()).isEmpty();
    }
}
