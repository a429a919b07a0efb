package org.skep.api.runtime;

import java.util.List;

/**
 * An image reference that a registry has resolved to a digest.
 *
 * @param reference the reference with its digest: {@code NAME:TAG@sha256:...}
 * @param platforms the image's platforms; empty if the registry does not report the platforms
 */
public record ResolvedImage(String reference, List<Platform> platforms) {
    public ResolvedImage {
        platforms = List.copyOf(platforms);
    }

    /** @param architecture as the registry names it, such as {@code amd64} */
    public record Platform(String os, String architecture) {}
}
