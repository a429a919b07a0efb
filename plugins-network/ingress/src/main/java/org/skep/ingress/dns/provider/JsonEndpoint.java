package org.skep.ingress.dns.provider;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import org.skep.api.swarm.SecretValue;

/**
 * A provider's HTTP API. Errors have only the status, because a response may repeat the credentials.
 *
 * @param authorization the value of the header; empty for none
 */
record JsonEndpoint(String baseUrl, SecretValue authorization) {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** @param body empty for none */
    String send(String method, String path, String body) throws IOException {
        HttpURLConnection connection = open(path);
        try {
            connection.setRequestMethod(method);
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            if (!authorization.reveal().isEmpty()) {
                connection.setRequestProperty("Authorization", authorization.reveal());
            }
            if (!body.isEmpty()) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            int status = connection.getResponseCode();
            if (status / 100 != 2) {
                String hint = status == 401 || status == 403 ? "; check the credentials in dns-options" : "";
                throw new IOException("the API responded to " + method + " with status " + status + hint);
            }
            return new String(connection.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        try {
            if (baseUrl.matches("https?://.+")) {
                return (HttpURLConnection)
                        new URI(baseUrl.replaceFirst("/$", "") + path).toURL().openConnection();
            }
        } catch (URISyntaxException e) {
            // Reported below, without the URL, which may contain a password.
        }
        throw new IOException("the URL in dns-options is not an http or https URL");
    }
}
