package org.skep.images.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.http.Exchange;
import org.skep.protocol.image.ManifestSummary;

/** Handles the {@code GET} and {@code HEAD} requests for manifests and blobs. */
record PullHandler(ImageSource images) {

    /** Other forms of ranges are ignored, as HTTP permits. */
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{0,18})");

    void getManifest(Exchange exchange, String repository, String reference) throws IOException, InterruptedException {
        ManifestSummary manifest = images.findManifest(repository, reference)
                .orElseThrow(() -> SkepException.user(RegistryErrors.MANIFEST_UNKNOWN, "manifest unknown", ""));
        long size = images.blobSize(manifest.getDigest())
                .orElseThrow(() -> SkepException.state(
                        RegistryErrors.MANIFEST_UNKNOWN,
                        "manifest unknown: no manager has the content of " + repository,
                        "push, load or build the image again"));
        send(exchange, 200, headers(manifest.getDigest(), manifest.getMediaType()), manifest.getDigest(), 0, size);
    }

    void getBlob(Exchange exchange, String digest) throws IOException, InterruptedException {
        long size = images.blobSize(digest).orElseThrow(() -> RegistryErrors.blobUnknown(digest));
        Map<String, String> headers = headers(digest, "application/octet-stream");
        headers.put("Accept-Ranges", "bytes");
        Matcher range = RANGE.matcher(exchange.header("Range").orElse(""));
        if (!range.matches()) {
            send(exchange, 200, headers, digest, 0, size);
            return;
        }
        long first = Long.parseLong(range.group(1));
        long last = range.group(2).isEmpty() ? size - 1 : Math.min(size - 1, Long.parseLong(range.group(2)));
        if (first > last) {
            RegistryResponses.empty(exchange, 416, Map.of("Content-Range", "bytes */" + size));
            return;
        }
        headers.put("Content-Range", "bytes " + first + "-" + last + "/" + size);
        send(exchange, 206, headers, digest, first, last - first + 1);
    }

    private static Map<String, String> headers(String digest, String contentType) {
        return new HashMap<>(Map.of(RegistryResponses.DIGEST_HEADER, digest, "Content-Type", contentType));
    }

    private void send(
            Exchange exchange, int status, Map<String, String> headers, String digest, long offset, long length)
            throws IOException, InterruptedException {
        OutputStream body = RegistryResponses.content(exchange, status, headers, length);
        if (exchange.method().equals("HEAD")) {
            return;
        }
        try {
            images.copyBlob(digest, offset, length, body);
        } catch (SkepException e) {
            // The status is already sent. The client detects the short body, and requests the rest.
            throw new IOException(e.line(), e);
        }
    }
}
