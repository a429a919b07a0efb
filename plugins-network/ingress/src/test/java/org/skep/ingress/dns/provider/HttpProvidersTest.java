package org.skep.ingress.dns.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.network.DnsProvider;

class HttpProvidersTest {

    private static final DnsProvider.TxtRecord RECORD =
            new DnsProvider.TxtRecord("a.test.", "_acme-challenge.a.test.", "v");
    private static final String RECORDS = "/zones/z1/dns_records";
    private static final String LIST = "GET " + RECORDS + "?type=TXT&name=_acme-challenge.a.test";

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean accepted = Set.of("Bearer token", "Basic YTpi").contains(authorization);
            if (accepted && !request.startsWith("GET")) {
                changes.add((request + " " + body).strip());
            }
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(accepted ? 200 : 403, 0);
            exchange.getResponseBody()
                    .write(responses.getOrDefault(request, authorization).getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void cloudflareChangesOnlyItsOwnValue() throws IOException {
        Map<String, String> options = Map.of("CLOUDFLARE_BASE_URL", url, "CF_DNS_API_TOKEN", "token");
        String other = "{\"id\": \"r1\", \"content\": \"other\"}";
        responses.put("GET /zones?name=a.test", "{\"result\": [{\"id\": \"z1\"}]}");
        responses.put(LIST, "{\"result\": [" + other + "]}");
        CloudflareProvider cloudflare = new CloudflareProvider();
        cloudflare.add(RECORD, options);
        responses.put(LIST, "{\"result\": [" + other + ", {\"id\": \"r2\", \"content\": \"\\\"v\\\"\"}]}");
        cloudflare.add(RECORD, options);
        cloudflare.remove(RECORD, options);

        assertThat(changes)
                .containsExactly(
                        "POST " + RECORDS + " {\"type\":\"TXT\",\"name\":\"_acme-challenge.a.test\","
                                + "\"content\":\"\\\"v\\\"\",\"ttl\":120}",
                        "DELETE " + RECORDS + "/r2");
    }

    @Test
    void cloudflareAcceptsTheLongNamesAndASeparateTokenForZones() {
        Map<String, String> options = Map.of(
                "CLOUDFLARE_BASE_URL", url, "CLOUDFLARE_DNS_API_TOKEN", "wrong", "CLOUDFLARE_ZONE_API_TOKEN", "token");
        responses.put("GET /zones?name=a.test", "{\"result\": []}");

        assertThatThrownBy(() -> new CloudflareProvider().add(RECORD, options))
                .hasMessage("the token has no access to the zone a.test.");
    }

    @Test
    void rfc2136AcceptsTheNamesOfLego5() {
        assertThat(new ProviderOptions(Map.of("DNSUPDATE_TSIG_KEY", "acme")).find("RFC2136_TSIG_KEY"))
                .contains("acme");
    }

    @Test
    void httpreqRefusesTheRawMode() {
        Map<String, String> options = Map.of("HTTPREQ_ENDPOINT", url, "HTTPREQ_MODE", "RAW");

        assertThatThrownBy(() -> new HttpRequestProvider().add(RECORD, options))
                .hasMessageContaining("HTTPREQ_MODE=RAW is not supported");
    }

    @Test
    void httpreqPresentsAndCleansUp() throws IOException {
        Map<String, String> options =
                Map.of("HTTPREQ_ENDPOINT", url + "/", "HTTPREQ_USERNAME", "a", "HTTPREQ_PASSWORD", "b");
        new HttpRequestProvider().add(RECORD, options);
        new HttpRequestProvider().remove(RECORD, options);

        String body = " {\"fqdn\":\"_acme-challenge.a.test.\",\"value\":\"v\"}";
        assertThat(changes).containsExactly("POST /present" + body, "POST /cleanup" + body);
    }

    @Test
    void errorsDoNotRepeatTheCredentials() {
        Map<String, String> options = Map.of("CLOUDFLARE_BASE_URL", url, "CF_DNS_API_TOKEN", "hunter2");

        assertThatThrownBy(() -> new CloudflareProvider().add(RECORD, options))
                .hasMessage("the API responded to GET with status 403; check the credentials in dns-options");
        assertThatThrownBy(() -> new HttpRequestProvider().add(RECORD, options))
                .hasMessageContaining("lacks HTTPREQ_ENDPOINT");
    }
}
