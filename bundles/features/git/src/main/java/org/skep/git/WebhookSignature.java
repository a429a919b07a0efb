package org.skep.git;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.webhook.WebhookHandler.Request;

/** Verifies the webhooks of Git servers. A replayed request is harmless, because a webhook only starts a check. */
final class WebhookSignature {

    private static final String ALGORITHM = "HmacSHA256";

    /** The headers of GitHub, Gitea, Forgejo and Bitbucket. GitHub also sends the last header, but with SHA-1. */
    private static final List<String> HEX_HEADERS =
            List.of("x-hub-signature-256", "x-gitea-signature", "x-forgejo-signature", "x-hub-signature");

    private static final String TOKEN_HEADER = "x-gitlab-token";
    private static final String STANDARD_HEADER = "webhook-signature";
    private static final String STANDARD_KEY_PREFIX = "whsec_";

    private WebhookSignature() {}

    static boolean isValid(Request request, String secret) throws IOException {
        Map<String, String> headers = request.headers();
        Optional<String> hex =
                HEX_HEADERS.stream().map(headers::get).filter(Objects::nonNull).findFirst();
        if (hex.isPresent()) {
            String expected = HexFormat.of().formatHex(sign(bytes(secret), "", request.body()));
            return isEqual(expected, hex.get().replaceFirst("^sha256=", ""));
        }
        return isEqual(secret, headers.getOrDefault(TOKEN_HEADER, "")) || hasStandardSignature(request, secret);
    }

    /** GitLab's signing token follows the Standard Webhooks specification. */
    private static boolean hasStandardSignature(Request request, String secret) throws IOException {
        Map<String, String> headers = request.headers();
        if (!headers.containsKey(STANDARD_HEADER)
                || !secret.matches(
                        STANDARD_KEY_PREFIX + "([A-Za-z0-9+/]{4}){6,22}([A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?")) {
            return false;
        }
        byte[] key = Base64.getDecoder().decode(secret.substring(STANDARD_KEY_PREFIX.length()));
        String prefix = headers.get("webhook-id") + "." + headers.get("webhook-timestamp") + ".";
        String expected = "v1," + Base64.getEncoder().encodeToString(sign(key, prefix, request.body()));
        return Stream.of(headers.get(STANDARD_HEADER).split(" ")).anyMatch(given -> isEqual(expected, given));
    }

    private static byte[] sign(byte[] key, String prefix, InputStream body) throws IOException {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            mac.update(bytes(prefix));
            byte[] buffer = new byte[8192];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                mac.update(buffer, 0, count);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isEqual(String expected, String given) {
        return MessageDigest.isEqual(bytes(expected), bytes(given));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
