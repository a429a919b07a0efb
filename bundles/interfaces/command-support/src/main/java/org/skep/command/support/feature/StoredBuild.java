package org.skep.command.support.feature;

import java.util.List;
import java.util.Map;

/**
 * The result of a build, which any manager can deploy again instead of repeating the build.
 *
 * @param inputs a digest of the build's files and options
 * @param digests the digest of the stored image, by repository; services that share a build have separate repositories
 * @param baseImages identifies the base images that the building manager had, as {@code NAME=DIGEST}
 * @param baseImagesByNode the base images that each manager had when it last built or reused the image, by node ID
 */
public record StoredBuild(
        String stack,
        String inputs,
        Map<String, String> digests,
        List<String> baseImages,
        Map<String, List<String>> baseImagesByNode) {}
