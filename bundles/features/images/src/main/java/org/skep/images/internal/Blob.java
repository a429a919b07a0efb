package org.skep.images.internal;

import java.security.MessageDigest;
import java.util.HexFormat;
import org.skep.api.util.Sha256;

/**
 * A layer, an image configuration or a manifest, identified by its content.
 *
 * @param digest {@code sha256:HEX}
 */
public record Blob(String digest, long size) {

    static Blob of(byte[] content) {
        MessageDigest hash = Sha256.newDigest();
        hash.update(content);
        return of(hash, content.length);
    }

    static Blob of(MessageDigest hash, long size) {
        return new Blob("sha256:" + HexFormat.of().formatHex(hash.digest()), size);
    }
}
