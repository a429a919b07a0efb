package org.skep.images.internal;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.SwarmImageName;
import org.skep.http.Exchange;

/** Handles the requests that only a manager serves: uploads of blobs and manifests, and tag lists. */
record PushHandler(ManagerImageStore store, UploadSessions uploads) {

    private static final Pattern CONTENT_RANGE = Pattern.compile("(?:bytes )?(\\d{1,18})-\\d+(?:/.*)?");

    /** Mounts a stored blob, stores a blob in one request, or opens an upload. */
    void startUpload(Exchange exchange, String repository) throws IOException {
        // All repositories share the blobs, so the repository in the parameter "from" does not matter.
        Optional<String> mounted =
                parameter(exchange, "mount").filter(SwarmImageName::isDigest).filter(store.blobs()::claim);
        if (mounted.isPresent()) {
            blobCreated(exchange, repository, mounted.get());
        } else if (parameter(exchange, "digest").isPresent()) {
            finish(exchange, repository, store.startUpload());
        } else {
            suspend(exchange, 202, repository, UUID.randomUUID().toString(), store.startUpload());
        }
    }

    /** Handles a {@code GET}, {@code PATCH}, {@code PUT} or {@code DELETE} request for an open upload. */
    void continueUpload(Exchange exchange, String repository, String id) throws IOException {
        BlobDirectory.Upload upload = uploads.resume(id);
        if (exchange.method().equals("DELETE")) {
            upload.close();
            RegistryResponses.empty(exchange, 204, Map.of());
        } else if (exchange.method().equals("GET")) {
            suspend(exchange, 204, repository, id, upload);
        } else if (!isNextChunk(exchange, upload)) {
            suspend(exchange, 416, repository, id, upload);
        } else if (exchange.method().equals("PUT")) {
            finish(exchange, repository, upload);
        } else {
            try {
                append(exchange, upload);
            } catch (RuntimeException e) {
                upload.close();
                throw e;
            }
            suspend(exchange, 202, repository, id, upload);
        }
    }

    private static boolean isNextChunk(Exchange exchange, BlobDirectory.Upload upload) {
        return exchange.header("Content-Range")
                .map(CONTENT_RANGE::matcher)
                .map(range -> range.matches() && Long.parseLong(range.group(1)) == upload.size())
                .orElse(true);
    }

    private static void append(Exchange exchange, BlobDirectory.Upload upload) {
        try {
            upload.append(exchange.body());
        } catch (IOException e) {
            throw SkepException.user(
                    RegistryErrors.BLOB_UPLOAD_INVALID,
                    "the upload was interrupted: " + IoReasons.of(e),
                    "start the upload again");
        }
    }

    private void suspend(Exchange exchange, int status, String repository, String id, BlobDirectory.Upload upload)
            throws IOException {
        Map<String, String> headers = Map.of(
                "Location",
                "/v2/" + repository + "/blobs/uploads/" + id,
                "Docker-Upload-UUID",
                id,
                "Range",
                "0-" + Math.max(0, upload.size() - 1));
        uploads.suspend(id, upload);
        RegistryResponses.empty(exchange, status, headers);
    }

    private void finish(Exchange exchange, String repository, BlobDirectory.Upload upload) throws IOException {
        Blob blob;
        try (upload) {
            String digest =
                    RegistryErrors.checkDigest(parameter(exchange, "digest").orElse(""));
            append(exchange, upload);
            blob = upload.commit(Optional.of(digest));
        }
        store.blobs().claim(blob.digest());
        blobCreated(exchange, repository, blob.digest());
    }

    private static void blobCreated(Exchange exchange, String repository, String digest) throws IOException {
        created(exchange, "/v2/" + repository + "/blobs/", digest);
    }

    private static void created(Exchange exchange, String path, String digest) throws IOException {
        RegistryResponses.empty(
                exchange, 201, Map.of("Location", path + digest, RegistryResponses.DIGEST_HEADER, digest));
    }

    void putManifest(Exchange exchange, String repository, String reference) throws IOException, InterruptedException {
        if (!SwarmImageName.isTag(reference) && !SwarmImageName.isDigest(reference)) {
            throw RegistryErrors.manifestInvalid(RegistryErrors.quote(reference) + " is not a tag or a digest");
        }
        byte[] content = exchange.body().readNBytes(Manifest.MAX_BYTES + 1);
        String digest = store.putManifest(
                repository, reference, exchange.header("Content-Type").orElse(""), content);
        created(exchange, "/v2/" + repository + "/manifests/", digest);
    }

    void listTags(Exchange exchange, String repository) throws IOException, InterruptedException {
        String last = parameter(exchange, "last").orElse("");
        int limit = parameter(exchange, "n")
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(Integer.MAX_VALUE);
        List<String> tags = store.catalog().tags(repository).stream()
                .filter(tag -> tag.compareTo(last) > 0)
                .toList();
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("name", repository);
        ArrayNode page = body.putArray("tags");
        tags.stream().limit(limit).forEach(page::add);
        Map<String, String> headers = new HashMap<>();
        if (limit > 0 && tags.size() > limit) {
            String next = "/v2/" + repository + "/tags/list?n=" + limit + "&last=" + tags.get(limit - 1);
            headers.put("Link", "<" + next + ">; rel=\"next\"");
        }
        RegistryResponses.json(exchange, 200, headers, body);
    }

    private static Optional<String> parameter(Exchange exchange, String name) {
        return exchange.query().getOrDefault(name, List.of()).stream().findFirst();
    }
}
