package org.skep.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.skep.api.util.Sha256;
import org.skep.http.Exchange;

/** Serves the dashboard's HTML, CSS and JavaScript files. */
final class StaticAssets {

    private static final String INDEX_PATH = "/index.html";
    private static final Pattern ASSET_PATH = Pattern.compile("(/[a-z]+){1,2}\\.([a-z]+)");
    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "mjs", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private final Map<String, Asset> cache = new ConcurrentHashMap<>();

    private record Asset(String contentType, String etag, byte[] content) {}

    /**
     * Sends the requested file, or {@code index.html} if there is no such file, because the dashboard uses client-side
     * routing.
     */
    void send(Exchange exchange, Map<String, String> headers) throws IOException {
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            exchange.answer(405, headers, new byte[0]);
            return;
        }
        Asset asset = find(exchange.path()).or(() -> find(INDEX_PATH)).orElseThrow();
        Map<String, String> responseHeaders = new HashMap<>(headers);
        responseHeaders.put("Content-Type", asset.contentType());
        responseHeaders.put("ETag", asset.etag());
        responseHeaders.put("Cache-Control", "no-cache");
        boolean notModified =
                exchange.header("If-None-Match").filter(asset.etag()::equals).isPresent();
        exchange.answer(notModified ? 304 : 200, responseHeaders, notModified ? new byte[0] : asset.content());
    }

    private Optional<Asset> find(String path) {
        return ASSET_PATH.matcher(path).matches()
                ? Optional.ofNullable(cache.computeIfAbsent(path, StaticAssets::read))
                : Optional.empty();
    }

    private static Asset read(String path) {
        String contentType = CONTENT_TYPES.get(path.substring(path.lastIndexOf('.') + 1));
        try (InputStream stream = contentType == null ? null : StaticAssets.class.getResourceAsStream("/page" + path)) {
            if (stream == null) {
                return null;
            }
            byte[] content = stream.readAllBytes();
            byte[] digest = Sha256.of(content);
            return new Asset(contentType, '"' + new BigInteger(1, digest).toString(36) + '"', content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
