package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.osgi.service.component.annotations.Component;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.skep.api.network.DnsProvider;
import org.skep.api.swarm.SecretValue;

/** Calls a server that implements lego's {@code httpreq} protocol. */
@Component
public final class HttpRequestProvider implements DnsProvider {

    @Override
    public String name() {
        return "httpreq";
    }

    @Override
    public void add(TxtRecord record, Map<String, String> options) throws IOException {
        post("/present", record, new ProviderOptions(options));
    }

    @Override
    public void remove(TxtRecord record, Map<String, String> options) throws IOException {
        post("/cleanup", record, new ProviderOptions(options));
    }

    private static void post(String path, TxtRecord record, ProviderOptions options) throws IOException {
        if (options.find("HTTPREQ_MODE").filter("RAW"::equals).isPresent()) {
            throw new IOException("HTTPREQ_MODE=RAW is not supported; use the server's default mode");
        }
        String authorization = options.find("HTTPREQ_USERNAME")
                .map(user -> user + ":" + options.find("HTTPREQ_PASSWORD").orElse(""))
                .map(login -> "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
                .orElse("");
        String body = new JSONBuilder()
                .put("fqdn", record.name())
                .put("value", record.value())
                .toString();
        new JsonEndpoint(options.require("HTTPREQ_ENDPOINT"), new SecretValue(authorization)).send("POST", path, body);
    }
}
