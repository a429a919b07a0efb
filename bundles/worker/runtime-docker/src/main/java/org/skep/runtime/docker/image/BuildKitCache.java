package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;
import org.skep.runtime.docker.client.EngineGateway;

/** The records in BuildKit's cache that Skep's builds have created. Other programs may build on the same engine. */
record BuildKitCache(EngineGateway engine, PulledImages pulled) {

    /** Limits the length of a URL. */
    private static final int IDS_PER_REQUEST = 100;

    private record CacheRecord(String id, long bytes, Instant createdAt, Instant lastUsedAt) {}

    /** Records what a build has added, and removes the least recently used records that exceed the limit. */
    void trim(Instant buildStart, long maxBytes) throws IOException, InterruptedException {
        Set<String> known = pulled.readBuildCache();
        List<CacheRecord> newestFirst = list().stream()
                .filter(record ->
                        known.contains(record.id()) || !record.createdAt().isBefore(buildStart))
                .sorted(Comparator.comparing(CacheRecord::lastUsedAt).reversed())
                .toList();
        pulled.writeBuildCache(newestFirst.stream().map(CacheRecord::id).toList());
        List<String> excess = new ArrayList<>();
        long bytes = 0;
        for (CacheRecord record : newestFirst) {
            bytes += record.bytes();
            if (bytes > maxBytes) {
                excess.add(record.id());
            }
        }
        prune(excess);
    }

    /** Removes the records that no running build uses, and returns their size. */
    long clear() throws IOException, InterruptedException {
        return prune(List.copyOf(pulled.readBuildCache()));
    }

    private List<CacheRecord> list() throws InterruptedException {
        return engine.call(client -> engine.raw().get("/system/df?type=build-cache", Map.of()))
                .path("BuildCache")
                .valueStream()
                .map(json -> new CacheRecord(
                        json.path("ID").asText(),
                        json.path("Size").asLong(),
                        time(json.path("CreatedAt")),
                        time(json.path("LastUsedAt"))))
                .toList();
    }

    private static Instant time(JsonNode text) {
        return text.isTextual() ? OffsetDateTime.parse(text.asText()).toInstant() : Instant.EPOCH;
    }

    /** The engine accepts only one value for the filter, which is a regular expression. */
    private long prune(List<String> ids) throws InterruptedException {
        long bytes = 0;
        for (List<String> batch :
                ids.stream().gather(Gatherers.windowFixed(IDS_PER_REQUEST)).toList()) {
            String filters = "{\"id\":[\"" + String.join("|", batch) + "\"]}";
            String path = "/build/prune?all=true&filters=" + URLEncoder.encode(filters, StandardCharsets.UTF_8);
            bytes += engine.call(client -> engine.raw().post(path, JsonNodeFactory.instance.objectNode()))
                    .path("SpaceReclaimed")
                    .asLong();
        }
        return bytes;
    }
}
