package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.shredzone.acme4j.toolbox.JSON;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.skep.api.network.DnsProvider;
import org.skep.api.swarm.SecretValue;

/** Uses Cloudflare's API, with a token that may read the zone and edit its DNS records. */
@Component
public final class CloudflareProvider implements DnsProvider {

    private static final int TTL_SECONDS = 120;
    private static final String DNS_TOKEN = "CF_DNS_API_TOKEN";
    private static final String ZONE_TOKEN = "CF_ZONE_API_TOKEN";

    @Override
    public String name() {
        return "cloudflare";
    }

    @Override
    public void add(TxtRecord record, Map<String, String> options) throws IOException {
        JsonEndpoint api = api(new ProviderOptions(options), DNS_TOKEN);
        String records = recordsPath(new ProviderOptions(options), record);
        if (find(api, records, record).isEmpty()) {
            JSONBuilder body = new JSONBuilder()
                    .put("type", "TXT")
                    .put("name", withoutDot(record.name()))
                    .put("content", "\"" + record.value() + "\"")
                    .put("ttl", TTL_SECONDS);
            api.send("POST", records, body.toString());
        }
    }

    @Override
    public void remove(TxtRecord record, Map<String, String> options) throws IOException {
        JsonEndpoint api = api(new ProviderOptions(options), DNS_TOKEN);
        String records = recordsPath(new ProviderOptions(options), record);
        for (String id : find(api, records, record)) {
            api.send("DELETE", records + "/" + encode(id), "");
        }
    }

    private static JsonEndpoint api(ProviderOptions options, String tokenOption) throws IOException {
        return new JsonEndpoint(
                options.find("CLOUDFLARE_BASE_URL").orElse("https://api.cloudflare.com/client/v4"),
                new SecretValue("Bearer " + options.require(tokenOption)));
    }

    private static String recordsPath(ProviderOptions options, TxtRecord record) throws IOException {
        JsonEndpoint api = api(options, options.find(ZONE_TOKEN).isPresent() ? ZONE_TOKEN : DNS_TOKEN);
        JSON zone = list(api, "/zones?name=" + encode(withoutDot(record.zone())))
                .findFirst()
                .orElseThrow(() -> new IOException("the token has no access to the zone " + record.zone()));
        return "/zones/" + encode(zone.get("id").asString()) + "/dns_records";
    }

    /** Returns the IDs of the records with the value. */
    private static List<String> find(JsonEndpoint api, String records, TxtRecord record) throws IOException {
        return list(api, records + "?type=TXT&name=" + encode(withoutDot(record.name())))
                .filter(found ->
                        found.get("content").asString().replace("\"", "").equals(record.value()))
                .map(found -> found.get("id").asString())
                .toList();
    }

    private static Stream<JSON> list(JsonEndpoint api, String path) throws IOException {
        return JSON.parse(api.send("GET", path, "")).get("result").asArray().stream()
                .map(JSON.Value::asObject);
    }

    private static String withoutDot(String name) {
        return name.substring(0, name.length() - 1);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
