package org.skep.images.internal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A layer, an image configuration or a manifest, identified by its content.
 *
 * @param digest {@code sha256:HEX}
 */
public record Blob(String digest, long size) {

    static Blob of(byte[] content) {
        MessageDigest hash = newHash();
        hash.update(content);
        return of(hash, content.length);
    }

    static Blob of(MessageDigest hash, long size) {
        return new Blob("sha256:" + HexFormat.of().formatHex(hash.digest()), size);
    }

    static MessageDigest newHash() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK supports SHA-256", e);
        }
    }
}
