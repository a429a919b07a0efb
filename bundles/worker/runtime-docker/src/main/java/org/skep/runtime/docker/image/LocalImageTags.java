package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.skep.api.runtime.SwarmImageName;

/** Finds the images that were built or loaded on this node in the engine's image list. */
public final class LocalImageTags {

    /** Limits the size of the node's description. */
    private static final int MAX_TAGS = 64;

    private LocalImageTags() {}

    /** Returns the tags of the newest such images, except the tags that Skep pulled. */
    public static Set<String> of(JsonNode imageList, Optional<PulledImages> pulled) {
        return elements(imageList)
                .filter(LocalImageTags::isLocal)
                .sorted(Comparator.comparingLong(image -> -image.path("Created").asLong()))
                .flatMap(image -> elements(image.path("RepoTags"))
                        .map(JsonNode::asText)
                        .filter(tag -> pulled.isEmpty()
                                || !pulled.get().hasName(image.path("Id").asText(), tag)))
                .filter(tag -> !tag.startsWith("<none>") && !tag.contains("@") && !SwarmImageName.hasHost(tag))
                .limit(MAX_TAGS)
                .collect(Collectors.toSet());
    }

    /** The containerd image store gives every image its ID as a digest, so all its images count as local. */
    private static boolean isLocal(JsonNode image) {
        String ownDigest = "@" + image.path("Id").asText();
        return elements(image.path("RepoDigests"))
                .allMatch(digest -> digest.asText().endsWith(ownDigest));
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }
}
