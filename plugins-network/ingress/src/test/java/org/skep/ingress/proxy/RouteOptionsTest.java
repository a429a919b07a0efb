package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.SecretValue;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.Requires;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;

@Requires(HAPROXY)
class RouteOptionsTest extends HaproxyFixture {

    private static final String ANN = login("ann:pä ss");

    private static String login(String credentials) {
        return "Authorization: basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)) + "\r\n";
    }

    private static Passwords users(String secret, String content) {
        return Passwords.of(secret, Optional.of(new SecretValue(content)), "salt-" + secret);
    }

    private String send(String host, String path, String headers) throws IOException {
        return request(connect(httpPort), host, path, headers);
    }

    private static int status(String response) {
        return Integer.parseInt(response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
    }

    private int statusFrom(String client, String host) throws IOException {
        return status(send(host, "/", "X-Forwarded-For: 10.0.0.1, " + client + "\r\n"));
    }

    @Test
    void requiresAPasswordOfTheRoutesOwnSecretWithoutAReload() throws Exception {
        apply();
        List<Path> sockets = sockets();
        route("api", "b.test:80,tls=off,auth=secret:b");
        route("api", "c.test:80,tls=off,auth=secret:c");
        apply();
        assertThat(status(send("b.test", "/", ANN))).as("without the secret").isEqualTo(503);

        passwords = List.of(users("b", "ann:pä ss"), users("c", "bob:x"));
        apply();
        assertThat(get("b.test", "/")).contains(" 401 ", "www-authenticate: Basic realm=");
        assertThat(send("b.test", "/", ANN)).contains("second received").doesNotContain("authorization");
        assertThat(status(send("b.test", "/", login("ann:pä")))).isEqualTo(401);
        assertThat(status(send("c.test", "/", ANN))).isEqualTo(401);
        assertThat(send("a.test", "/", ANN)).contains("first received", "authorization");

        passwords = List.of(users("b", "ann:new"));
        apply();
        assertThat(status(send("b.test", "/", ANN))).isEqualTo(401);
        assertThat(sockets()).isEqualTo(sockets);
    }

    @Test
    void asksForAPasswordOnlyOverHttps() throws Exception {
        route("api", "b.test:80,tls=acme,auth=secret:b,hsts=true");
        passwords = List.of(users("b", "ann:pä ss"));
        apply();
        assertThat(status(get("b.test", "/"))).as("without a certificate").isEqualTo(308);
        assertThat(get("b.test", "/.well-known/acme-challenge/t")).endsWith(THUMBPRINT);

        certificates.put("b.test", authority.issue("b.test", Instant.now()));
        apply();
        assertThat(get("b.test", "/")).contains(" 308 ").doesNotContain("strict-transport");
        assertThat(request(connectWithTls("b.test"), "b.test", "/", ANN))
                .contains(" 200 ", "strict-transport-security: max-age=31536000");
    }

    @Test
    void noSpellingOfAPathAvoidsItsRoute() throws Exception {
        route("web", "b.test:80,tls=off");
        route("web", "b.test/admin:80,auth=secret:b");
        route("web", "b.test/admin/open:80");
        route("web", "b.test/My%20Files:80,auth=secret:b");
        passwords = List.of(users("b", "ann:pä ss"));
        apply();

        for (String path : List.of(
                "/admin",
                "//admin",
                "/%61dmin",
                "/x/../admin",
                "/x/%2e%2E/admin",
                "/x/..%2fadmin",
                "/./admin",
                "/x/..;/admin",
                "/admin;x/y",
                "/ADMIN",
                "/%2fadmin",
                "/\\admin",
                "/%5Cadmin",
                "/admin%00",
                "/admin#x",
                "/%zz/../admin",
                "/admin/open/../x",
                "/admin/open/..",
                "/%61dmin/OPEN",
                "/my%20files",
                "http://b.test/%61dmin")) {
            assertThat(status(get("b.test", path))).as(path).isIn(400, 401);
        }
        for (String path : List.of(
                "/", "/a%20b;c", "/C%23", "/a%2Fb", "/x..y/.z", "/admins", "/admin/open/x", "/x?next=/../admin")) {
            assertThat(get("b.test", path)).as(path).contains("received GET " + path + " ");
        }
        assertThat(send("b.test", "/My%20Files/x", ANN)).contains("received");
        assertThat(get("a.test", "/x/../%61"))
                .as("a host name without protection")
                .contains("received GET /x/../%61 ");
    }

    @Test
    void allowsOnlyTheRoutesOwnSubnets() throws Exception {
        trustedProxies = List.of("127.0.0.1/32");
        route("web", "wide.test:80,allow=192.0.2.0/23,allow=2001:db8::/33");
        route("web", "narrow.test:80,allow=192.0.2.16/30,allow=0.0.0.7");
        route("web", "ipv4.test:80,allow=0.0.0.0/0");
        apply();

        Map<String, List<Integer>> expected = Map.of(
                "192.0.2.17", List.of(200, 200, 200),
                "192.0.2.20", List.of(200, 403, 200),
                "192.0.3.255", List.of(200, 403, 200),
                "192.0.4.0", List.of(403, 403, 200),
                "0.0.0.7", List.of(403, 200, 200),
                "2001:db8:7fff::1", List.of(200, 403, 403),
                "2001:db8:8000::1", List.of(403, 403, 403),
                "c000:210::", List.of(403, 403, 403));
        for (String client : expected.keySet()) {
            assertThat(List.of(
                            statusFrom(client, "wide.test"),
                            statusFrom(client, "narrow.test"),
                            statusFrom(client, "ipv4.test")))
                    .as(client)
                    .isEqualTo(expected.get(client));
        }
    }

    @Test
    void takesTheClientsAddressOnlyFromTrustedPeers() throws Exception {
        route("web", "b.test:80,allow=192.0.2.1");
        clientIpHeader = "CF-Connecting-IP";
        String named = "CF-Connecting-IP: 192.0.2.1\r\n";
        apply();
        assertThat(status(send("b.test", "/", named))).isEqualTo(403);
        assertThat(send("a.test", "/", named)).doesNotContain("192.0.2.1");

        trustedProxies = List.of("127.0.0.0/8");
        apply();
        assertThat(status(send("b.test", "/", named))).isEqualTo(200);
        assertThat(statusFrom("192.0.2.1", "b.test")).isEqualTo(403);

        proxyProtocolPeers = List.of("127.0.0.1/32");
        apply();
        Socket socket = connect(httpPort);
        EchoTask.write(socket, "PROXY TCP4 192.0.2.1 192.0.2.99 5000 80\r\n");
        assertThat(request(socket, "b.test", "/", "")).contains("x-forwarded-for: 192.0.2.1\n");
    }

    @Test
    void limitsTheRateOfEachClient() throws Exception {
        trustedProxies = List.of("127.0.0.1/32");
        route("web", "b.test:80,rate-limit=3/s");
        apply();

        // The addresses share a /64. The loop ends as soon as the test is faster than the limit.
        int accepted = 0;
        while (accepted < 1_000 && statusFrom("2001:db8::" + accepted, "b.test") == 200) {
            accepted++;
        }
        assertThat(accepted).isBetween(3, 999);
        assertThat(statusFrom("2001:db8:1::1", "b.test")).isEqualTo(200);
        assertThat(statusFrom("2001:db8::1", "a.test")).isEqualTo(200);
        Eventually.eventually("the client is accepted again", () -> statusFrom("2001:db8::1", "b.test") == 200);
    }

    private int post(String host, String headers, String body) throws IOException {
        try (Socket socket = connect(httpPort)) {
            EchoTask.write(socket, "POST / HTTP/1.1\r\nHost: " + host + "\r\n" + headers + "\r\n\r\n" + body);
            return status(EchoTask.readHead(EchoTask.reader(socket)));
        }
    }

    private int postChunked(String host, int length) throws IOException {
        return post(
                host,
                "Transfer-Encoding: chunked",
                Integer.toHexString(length) + "\r\n" + "x".repeat(length) + "\r\n0\r\n\r\n");
    }

    @Test
    void limitsTheSizeOfBodies() throws Exception {
        route("web", "small.test:80,max-body=1k");
        route("web", "large.test:80,max-body=1M");
        apply();

        assertThat(status(get("small.test", "/"))).isEqualTo(200);
        assertThat(post("small.test", "Content-Length: 1024", "x".repeat(1024))).isEqualTo(200);
        assertThat(post("small.test", "Content-Length: 1025", "")).isEqualTo(413);
        assertThat(postChunked("small.test", 1024)).isEqualTo(200);
        assertThat(postChunked("small.test", 1025)).isEqualTo(413);
        assertThat(post("large.test", "Content-Length: 500000", "x".repeat(500_000)))
                .isEqualTo(200);
        assertThat(postChunked("large.test", 1 << 20)).isEqualTo(200);
        assertThat(postChunked("large.test", (1 << 20) + 1)).isEqualTo(413);
        assertThat(postChunked("a.test", (1 << 20) + 1)).isEqualTo(200);
    }

    @Test
    void keepsAClientWithItsTaskWhileTheTaskExists() throws Exception {
        tasks.put("second", second.asTaskOf("web"));
        route("web", "b.test/app:80,sticky=true");
        apply();
        assertThat(get("a.test", "/")).doesNotContain("set-cookie");

        String response = get("b.test", "/app");
        Matcher cookie = Pattern.compile("set-cookie: (skep-task=(\\w+)-\\w+); Path=/app;")
                .matcher(response);
        assertThat(cookie.find()).as(response).isTrue();
        String header = "Cookie: a=b|c; " + cookie.group(1) + "; skep-task=other\r\n";
        for (int i = 0; i < 4; i++) {
            assertThat(send("b.test", "/app/x", header))
                    .contains(cookie.group(2) + " received")
                    .doesNotContain("set-cookie");
        }

        tasks.remove(cookie.group(2));
        apply();
        assertThat(send("b.test", "/app", header))
                .contains(" 200 ", "set-cookie")
                .doesNotContain(cookie.group(2) + " received");
    }

    @Test
    void showsTheMaintenanceMessageAsText() throws Exception {
        route("api", "a.test/api:80");
        apply();
        maintenance = List.of(new Maintenance("a.test/api", "Back at 5; <b>100%</b> | \"größer\" %[src]"));
        apply();

        assertThat(get("a.test", "/api/x"))
                .contains(" 503 ", "<p>Back at 5; &lt;b&gt;100%&lt;/b&gt; | \"größer\" %[src]</p>");
        assertThat(get("a.test", "/")).contains("first received");

        maintenance = List.of();
        apply();
        assertThat(get("a.test", "/api")).contains("second received");
    }

    @Test
    void wildcardCoversOneLabelAndLosesToAnExactName() throws Exception {
        route("api", "*.a.test:80");
        route("web", "www.a.test:80");
        apply();
        assertThat(get("x.a.test", "/")).contains("second received");
        assertThat(get("www.a.test", "/")).contains("first received");
        assertThat(status(get("x.y.a.test", "/"))).isEqualTo(404);

        bindings.clear();
        route("api", "*.a.test:80,tls=acme");
        route("web", "www.a.test:80,tls=acme");
        HostCertificate issued = authority.issue("*.a.test", Instant.now());
        certificates.put(
                "*.a.test",
                new HostCertificate(
                        issued.id(),
                        "https://ca.test",
                        issued.chain(),
                        issued.key(),
                        issued.notBefore(),
                        issued.notAfter()));
        certificates.put("www.a.test", authority.issue("www.a.test", Instant.now()));
        apply();
        assertThat(get("x.a.test", "/p")).contains("location: https://x.a.test:" + httpsPort + "/p");
        assertThat(presentedChain("x.a.test")).isEqualTo(issued.chain()).isEqualTo(presentedChain("www.a.test"));
    }

    @Test
    void acceptsPasswordsWithSpacesOrQuotesAroundThem() throws Exception {
        route("api", "b.test:80,tls=off,auth=secret:b");
        passwords = List.of(users("b", "a:one \nb: two\n  c:three\nd:\"four\"\n  #e:five\nf:{PLAIN}six"));
        apply();

        for (String credentials : List.of("a:one", "b:two", "c:three", "d:four", "d:\"four\"", "f:six")) {
            assertThat(status(send("b.test", "/", login(credentials))))
                    .as(credentials)
                    .isEqualTo(200);
        }
        assertThat(status(send("b.test", "/", login("#e:five")))).isEqualTo(401);
    }
}
