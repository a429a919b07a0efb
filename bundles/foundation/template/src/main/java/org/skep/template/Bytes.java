package org.skep.template;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Binary data in a template. It prints as Base64, except that {@code printf "%s"} prints the raw bytes. */
public record Bytes(String base64) {

    public static Bytes of(byte[] content) {
        return new Bytes(Base64.getEncoder().encodeToString(content));
    }

    String decoded() {
        return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return base64;
    }
}
