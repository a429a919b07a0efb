package org.skep.images.internal;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;
import org.skep.http.Exchange;
import org.skep.http.HttpHandler;

/**
 * Authenticates and routes the requests of the OCI distribution API.
 *
 * @param pushHandler supplies empty unless this node is a manager
 */
record RegistryHandler(
        RegistryLoginTable logins, Supplier<ImageSource> images, Supplier<Optional<PushHandler>> pushHandler)
        implements HttpHandler {

    /** The groups are the repository, the kind of object and its reference. */
    private static final Pattern OBJECT_PATH = Pattern.compile("/v2/(.+)/(manifests|blobs/uploads|blobs|tags)/([^/]*)");

    private static final Map<String, Integer> STATUS_BY_OCI_CODE = Map.of(
            RegistryErrors.BLOB_UNKNOWN, 404,
            RegistryErrors.BLOB_UPLOAD_UNKNOWN, 404,
            RegistryErrors.MANIFEST_UNKNOWN, 404,
            RegistryErrors.NAME_UNKNOWN, 404,
            RegistryErrors.BLOB_UPLOAD_INVALID, 400,
            RegistryErrors.DIGEST_INVALID, 400,
            RegistryErrors.MANIFEST_BLOB_UNKNOWN, 400,
            RegistryErrors.MANIFEST_INVALID, 400,
            RegistryErrors.NAME_INVALID, 400,
            RegistryErrors.UNSUPPORTED, 405);

    /** These errors are sent as {@code DENIED}, because engines retry an upload after most other errors. */
    private static final Set<String> DENIED_CODES = Set.of(RegistryErrors.STORE_FULL, ErrorCodes.NOT_A_MANAGER);

    @Override
    public void handle(Exchange exchange) throws IOException {
        Optional<RegistryLoginTable.ActiveLogin> login =
                exchange.header("Authorization").flatMap(logins::find);
        if (login.isEmpty()) {
            RegistryResponses.error(
                    exchange,
                    401,
                    Map.of("WWW-Authenticate", "Basic realm=\"skep\""),
                    "UNAUTHORIZED",
                    "authentication required");
            return;
        }
        try {
            route(exchange);
        } catch (SkepException e) {
            // After one upload has failed, containerd cancels the others, which must not hide the cause.
            boolean isConsequence = e.code().equals(RegistryErrors.BLOB_UPLOAD_INVALID)
                    && login.get().failure().isPresent();
            // A client's requests for absent objects are a normal part of a push.
            if (STATUS_BY_OCI_CODE.getOrDefault(e.code(), 0) != 404 && !isConsequence) {
                login.get().recordFailure(e);
            }
            sendError(exchange, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the daemon is stopping", e);
        }
    }

    private void route(Exchange exchange) throws IOException, InterruptedException {
        String path = URLDecoder.decode(exchange.path(), StandardCharsets.UTF_8);
        if (path.equals("/v2/") || path.equals("/v2")) {
            RegistryResponses.json(exchange, 200, Map.of(), JsonNodeFactory.instance.objectNode());
            return;
        }
        Matcher target = OBJECT_PATH.matcher(path);
        if (!target.matches()) {
            RegistryResponses.error(exchange, 404, Map.of(), RegistryErrors.UNSUPPORTED, "no such endpoint");
            return;
        }
        String repository = target.group(1);
        String reference = target.group(3);
        if (!SwarmImageName.isRepository(repository)) {
            throw SkepException.user(
                    RegistryErrors.NAME_INVALID, "invalid repository name " + RegistryErrors.quote(repository), "");
        }
        switch (exchange.method() + " " + target.group(2)) {
            case "GET manifests", "HEAD manifests" -> pull().getManifest(exchange, repository, reference);
            case "GET blobs" -> pull().getBlob(exchange, RegistryErrors.checkDigest(reference));
            case "HEAD blobs" -> {
                // A client that finds the blob does not upload it, so the blob must stay until the manifest arrives.
                pushHandler.get().ifPresent(handler -> handler.store().blobs().claim(reference));
                pull().getBlob(exchange, RegistryErrors.checkDigest(reference));
            }
            case "PUT manifests" -> push().putManifest(exchange, repository, reference);
            case "POST blobs/uploads" -> push().startUpload(exchange, repository);
            case "GET blobs/uploads", "PATCH blobs/uploads", "PUT blobs/uploads", "DELETE blobs/uploads" ->
                push().continueUpload(exchange, repository, reference);
            case "GET tags" -> push().listTags(exchange, repository);
            default ->
                throw SkepException.user(
                        RegistryErrors.UNSUPPORTED,
                        "the registry does not support " + exchange.method() + " for " + target.group(2),
                        exchange.method().equals("DELETE") ? "use \"image rm\"" : "");
        }
    }

    private PullHandler pull() {
        return new PullHandler(images.get());
    }

    private PushHandler push() {
        return pushHandler.get().orElseThrow(RegistryErrors::notAManager);
    }

    private static void sendError(Exchange exchange, SkepException error) throws IOException {
        if (STATUS_BY_OCI_CODE.containsKey(error.code())) {
            RegistryResponses.error(
                    exchange, STATUS_BY_OCI_CODE.get(error.code()), Map.of(), error.code(), error.line());
            return;
        }
        // A client that is still sending a layer would report a broken connection instead of this error.
        exchange.body().transferTo(OutputStream.nullOutputStream());
        boolean denied = DENIED_CODES.contains(error.code());
        RegistryResponses.error(
                exchange, denied ? 403 : 503, Map.of(), denied ? "DENIED" : "UNAVAILABLE", error.line());
    }
}
