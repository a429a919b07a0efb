package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.BufferedReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.Requires;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.Site;

@Requires(HAPROXY)
class HaproxyTest extends HaproxyFixture {

    @Test
    void routesByHostAndLongestPathPrefix() throws Exception {
        route("api", "a.test/api:80");
        route("web", "a.test/api/v1/old:80,strip-prefix=true");
        route("web", "www.a.test,redirect=a.test/www");
        apply();

        assertThat(get("A.test:80", "/apix")).contains("first received GET /apix ");
        assertThat(get("a.test", "/api")).contains("second received GET /api ");
        assertThat(get("a.test", "/api/v1?q")).contains("second received GET /api/v1?q ");
        assertThat(get("a.test", "/api/v1/old/x?q")).contains("first received GET /x?q ");
        assertThat(get("www.a.test", "/x?q")).contains(" 308 ", "location: https://a.test/www/x?q");
        assertThat(get("b.test", "/")).startsWith("HTTP/1.1 404 ");
        assertThat(get("b.test", "/.skep/health")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void nodeThatCannotUseTheEncryptedIngressNetworkIsNotHealthy() throws Exception {
        NetworkDescription ingress = new NetworkDescription(
                "ingress", "ingress", Map.of("encrypted", ""), Map.of(), List.of(), false, false);
        networks.put("ingress", new NetworkMap.SwarmNetwork(ingress, true, "10.60.0.2/16", 4789));
        route("web", "a.test:80");
        apply();

        assertThat(get("a.test", "/.skep/health")).startsWith("HTTP/1.1 503 ");
    }

    @Test
    void siteWithoutItsCertificateAnswersOnlyChallengesOverHttp() throws Exception {
        route("web", "acme.test:80,tls=acme");
        route("web", "internal.test:80,tls=internal");
        route("web", "own.test:80,tls=secret:own");
        apply();

        for (String host : List.of("acme.test", "internal.test", "own.test")) {
            assertThat(request(connect(httpPort), host, "/x?q", "X-Forwarded-Proto: https\r\n"))
                    .contains(" 308 ", "location: https://" + host + ":" + httpsPort + "/x?q");
        }
        assertThat(get("acme.test", "/.well-known/acme-challenge/t-1")).endsWith("\r\n\r\nt-1." + THUMBPRINT);
        assertThat(get("acme.test", "/.well-known/acme-challenge/t.1")).contains(" 308 ");
    }

    @Test
    void signsTheAddressOfTheDashboardsClient() throws Exception {
        bindings.put("ui.test", List.of(new Site.Binding("", "", RouteParser.parseDashboard("ui.test,tls=internal"))));
        certificates.put("ui.test", authority.issue("ui.test", Instant.now()));
        ProxyPlan plan = new ProxyPlan(first.address(), Optional.empty());
        plan.update(inputs());
        haproxy.apply(plan);
        ClientSignature signature = ClientSignature.of(files);

        String direct = clientHeader();
        assertThat(signature.verify(direct)).contains("127.0.0.1");
        assertThat(signature.verify(direct.replace("127.0.0.1", "127.0.0.2"))).isEmpty();
        assertThat(signature.verify("127.0.0.1")).isEmpty();
        assertThat(signature.verify("")).isEmpty();

        trustedProxies = List.of("127.0.0.0/8");
        plan.update(inputs());
        haproxy.apply(plan);
        assertThat(signature.verify(clientHeader())).contains("2001:db8::7");
    }

    private String clientHeader() throws Exception {
        String forged = "Skep-Client: 192.0.2.1 x\r\nX-Forwarded-For: 2001:db8::7\r\n";
        List<String> headers = request(connectWithTls("ui.test"), "ui.test", "/", forged)
                .lines()
                .filter(line -> line.startsWith("skep-client: "))
                .toList();
        assertThat(headers).hasSize(1);
        return headers.get(0).substring("skep-client: ".length());
    }

    @Test
    void answersAChallengeOverHttps() throws Exception {
        route("web", "b.test:80,tls=acme");
        certificates.put("b.test", authority.issue("b.test", Instant.now()));
        apply();

        assertThat(request(connectWithTls("b.test"), "b.test", "/.well-known/acme-challenge/t-1", ""))
                .endsWith("\r\n\r\nt-1." + THUMBPRINT);
    }

    @ParameterizedTest
    @CsvSource({"HTTP_1_1, 1, 65536", "HTTP_1_1, 256, 240", "HTTP_2, 1, 65536", "HTTP_2, 256, 240"})
    void forwardsLargeHeadersInBothDirections(HttpClient.Version version, int count, int length) throws Exception {
        route("web", "localhost:80,tls=acme");
        certificates.put("localhost", authority.issue("localhost", Instant.now()));
        apply();
        String value = "v".repeat(length);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://localhost:" + httpsPort + "/"))
                .timeout(Duration.ofMillis(TIMEOUT_MILLIS));
        IntStream.range(0, count).forEach(n -> request.header("x-echo-" + n, value));
        HttpClient client = HttpClient.newBuilder()
                .version(version)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(tlsContext())
                .build();

        HttpResponse<Void> response = client.send(request.build(), HttpResponse.BodyHandlers.discarding());

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.version()).isEqualTo(version);
        for (int n = 0; n < count; n++) {
            assertThat(response.headers().firstValue("x-echo-" + n)).contains(value);
        }
    }

    @Test
    void sendsTheStrippedPrefixAndKeepsTheRestOfThePath() throws Exception {
        route("api", "a.test/tool:80,strip-prefix=true");
        route("api", "a.test/x/y:80,strip-prefix=true");
        apply();

        assertThat(get("a.test", "/tool")).contains("second received GET / ", "x-forwarded-prefix: /tool\n");
        assertThat(get("a.test", "/tool/?q")).contains("second received GET /?q ", "x-forwarded-prefix: /tool\n");
        assertThat(get("a.test", "/tool//a//b/")).contains("second received GET //a//b/ ");
        assertThat(get("a.test", "/x/y/z")).contains("second received GET /z ", "x-forwarded-prefix: /x/y\n");
        assertThat(get("a.test", "/other")).contains("first received").doesNotContain("x-forwarded-prefix");
    }

    @Test
    void repeatedSlashesDoNotSelectAnotherRoute() throws Exception {
        route("web", "a.test/tool:80,strip-prefix=true");
        route("api", "a.test/tool/admin:80,strip-prefix=true");
        route("api", "a.test/api:80");
        apply();

        assertThat(get("a.test", "//api//x")).contains("second received GET //api//x ");
        assertThat(get("a.test", "//tool//admin//x"))
                .contains("second received GET //x ", "x-forwarded-prefix: /tool/admin\n");
    }

    @Test
    void clientCannotChooseThePrefix() throws Exception {
        route("api", "a.test/tool:80,strip-prefix=true");
        apply();
        String header = "X-Forwarded-Prefix: /forged\r\n";
        String otherSpellings = "X_Forwarded_Prefix: /forged\r\nX-Forwarded_Prefix: /forged\r\n";

        assertThat(request(connect(httpPort), "a.test", "/", header + otherSpellings))
                .contains("first received")
                .doesNotContain("forged");
        assertThat(request(connect(httpPort), "a.test", "/tool", header + otherSpellings))
                .contains("x-forwarded-prefix: /tool\n")
                .doesNotContain("forged");

        trustedProxies = List.of("127.0.0.0/8");
        apply();
        assertThat(request(connect(httpPort), "a.test", "/tool", header))
                .contains("x-forwarded-prefix: /tool\n")
                .doesNotContain("forged");
    }

    @Test
    void replacesForwardingHeadersOfUntrustedClients() throws Exception {
        apply();

        assertThat(request(connect(httpPort), "a.test", "/", "X-Forwarded-For: 192.0.2.9\r\nX-Real-IP: 192.0.2.9\r\n"))
                .contains("x-forwarded-for: 127.0.0.1\n", "x-forwarded-proto: http\n", "x-forwarded-host: a.test\n")
                .doesNotContain("192.0.2.9");
    }

    @Test
    void extendsForwardingHeadersOfTrustedProxies() throws Exception {
        trustedProxies = List.of("127.0.0.0/8");
        apply();

        assertThat(request(connect(httpPort), "a.test", "/", "X-Forwarded-For: 192.0.2.9\r\n"))
                .contains("x-forwarded-for: 192.0.2.9, 127.0.0.1\n");
    }

    @Test
    void changesRoutesTasksAndCertificatesInTheRunningProcess() throws Exception {
        apply();
        List<Path> sockets = sockets();

        route("api", "b.test:80,tls=acme");
        route("api", "grpc.test:80,protocol=h2c");
        certificates.put("b.test", authority.issue("b.test", Instant.now()));
        apply();
        assertThat(get("b.test", "/x")).contains(" 308 ", "location: https://b.test:" + httpsPort + "/x");
        assertThat(request(connectWithTls("b.test"), "b.test", "/", ""))
                .contains("second received", "x-forwarded-proto: https\n");

        certificates.put("b.test", authority.issue("b.test", Instant.now()));
        tasks.put("first", first.asTaskOf("api"));
        tasks.remove("second");
        bindings.remove("a.test");
        apply();
        assertThat(presentedChain("b.test"))
                .isEqualTo(certificates.get("b.test").chain());
        assertThat(request(connectWithTls("b.test"), "b.test", "/", "")).contains("first received");
        assertThat(get("a.test", "/")).startsWith("HTTP/1.1 404 ");
        assertThat(sockets()).isEqualTo(sockets);
    }

    @Test
    void readsTheRoutesOfTheProcessOnlyOncePerDaemon() throws Exception {
        apply();
        apply();
        AdminSocket socket = haproxy.findRunning().orElseThrow();
        socket.change("add map " + files.hostMap() + " foreign.test http", "");
        route("api", "b.test:80");
        apply();
        assertThat(socket.run("show map " + files.hostMap())).contains("b.test", "foreign.test");

        haproxy = new Haproxy(files);
        route("api", "c.test:80");
        apply();
        assertThat(socket.run("show map " + files.hostMap()))
                .contains("b.test", "c.test")
                .doesNotContain("foreign");
    }

    @Test
    void webSocketSurvivesChangesAndAReload() throws Exception {
        apply();
        List<Path> sockets = sockets();
        try (Socket socket = connect(httpPort)) {
            BufferedReader in = EchoTask.reader(socket);
            EchoTask.write(socket, "GET / HTTP/1.1\r\nHost: a.test\r\nConnection: upgrade\r\nUpgrade: websocket\r\n");
            EchoTask.write(socket, "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n");
            assertThat(EchoTask.readHead(in)).startsWith("HTTP/1.1 101 ");

            tasks.put("second", second.asTaskOf("web"));
            apply();
            // More services than the first process has backends.
            IntStream.range(0, 200).forEach(n -> route("service" + n, "host" + n + ".test:80"));
            apply();

            EchoTask.write(socket, "still open\n");
            assertThat(in.readLine()).isEqualTo("still open");
        }
        assertThat(sockets()).hasSize(1).isNotEqualTo(sockets);
    }

    @ParameterizedTest
    @CsvSource({
        "HA-Proxy version 2.2.9-2+deb11u6, 2.2.9",
        "HAProxy version 2.4.24-0ubuntu0.22.04.1, 2.4.24",
        "HAProxy version 3.1.0-f2b9791, 3.1.0"
    })
    void namesAnUnsupportedVersion(String banner, String version) throws Exception {
        Path program = Files.writeString(directory.resolve("haproxy"), "#!/bin/sh\necho '" + banner + "'\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));

        assertThatThrownBy(() -> new Haproxy(files, directory.toString()).apply(plan()))
                .hasMessage(program + " has version " + version + " (install version 2.6 or later, except 3.1.0)");
    }

    @Test
    void reloadsOnceAfterTheProgramIsUpgraded() throws Exception {
        Path installed = Path.of(new Haproxy(files).findProgram());
        Path program = Files.copy(installed, directory.resolve("haproxy"));
        haproxy = new Haproxy(files, directory.toString());
        haproxy.apply(plan());
        List<Path> original = sockets();

        Files.delete(program);
        Files.copy(installed, program);
        assertThat(haproxy.isCurrent()).isFalse();
        haproxy.apply(plan());
        List<Path> reloaded = sockets();
        haproxy.apply(plan());

        assertThat(haproxy.isCurrent()).isTrue();
        assertThat(reloaded).hasSize(1).isNotEqualTo(original).isEqualTo(sockets());
        assertThat(get("a.test", "/")).contains("first received");
    }

    @Test
    void forwardsAnEventBeforeTheResponseEnds() throws Exception {
        apply();
        try (Socket socket = connect(httpPort)) {
            BufferedReader in = EchoTask.reader(socket);
            EchoTask.write(socket, "GET / HTTP/1.0\r\nHost: a.test\r\nAccept: text/event-stream\r\n\r\n");

            assertThat(EchoTask.readHead(in)).contains(" 200 ", "text/event-stream");
            assertThat(in.readLine()).isEqualTo("data: first");
        }
    }

    @Test
    void taskIsBusyUntilItsRequestsOtherThanStreamsHaveEnded() throws Exception {
        apply();
        TaskSessions sessions = new TaskSessions(haproxy.findRunning().orElseThrow());
        assertThat(sessions.busyTasks()).contains("first");
        try (Socket stream = connect(httpPort)) {
            EchoTask.write(stream, "GET / HTTP/1.1\r\nHost: a.test\r\nAccept: text/event-stream\r\n\r\n");
            EchoTask.readHead(EchoTask.reader(stream));
            try (Socket slow = connect(httpPort)) {
                EchoTask.write(slow, "GET /hang HTTP/1.1\r\nHost: a.test\r\n\r\n");
                first.awaitRequest("GET /hang");
                tasks.remove("first");
                apply();
                assertThat(sessions.busyTasks()).contains("first");
            }
            Eventually.eventually(
                    "the task is idle", () -> !sessions.busyTasks().contains("first"));
        }
    }

    @Test
    void explainsARouteWithoutTasks() throws Exception {
        tasks.clear();
        apply();

        assertThat(get("a.test", "/")).startsWith("HTTP/1.1 503 ").contains("No task accepts connections");
    }

    @Test
    void keepsServingIfANewPortIsInUse() throws Exception {
        apply();
        try (ServerSocket taken = new ServerSocket(0)) {
            httpsPort = taken.getLocalPort();
            tasks.remove("first");
            tasks.put("second", second.asTaskOf("web"));

            assertThatThrownBy(this::apply).hasMessageStartingWith("cannot listen on port " + httpsPort + ": ");
        }
        assertThat(get("a.test", "/")).contains("second received");
    }
}
