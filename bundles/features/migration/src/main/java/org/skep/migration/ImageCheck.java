package org.skep.migration;

import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.ImageName;
import org.skep.protocol.reach.EngineQuery;

/** Checks that each node has a service's image or can pull the image with Skep's registry logins. */
final class ImageCheck {
    private final Control control;
    private final Findings findings;
    private final List<Set<String>> imagesOfNodes;
    private final Map<String, Optional<String>> lookupErrors = new HashMap<>();

    ImageCheck(Control control, NodeEngines engines, Findings findings) {
        this.control = control;
        this.findings = findings;
        this.imagesOfNodes = engines.query(EngineQuery.Kind.IMAGES).values().stream()
                .map(ImageCheck::references)
                .toList();
    }

    private static Set<String> references(JsonValue images) {
        Set<String> references = new HashSet<>();
        for (JsonValue image : elements(images)) {
            references.add(text(image, "Id"));
            list(image, "RepoTags").forEach(tag -> references.add(key(tag.text())));
            list(image, "RepoDigests").forEach(digest -> references.add(key(digest.text())));
        }
        return references;
    }

    /** Returns the digest of a pinned image, and otherwise the short name with its tag. */
    private static String key(String image) {
        return image.contains("@")
                ? image.substring(image.indexOf('@') + 1)
                : ImageName.tagged(image).replaceFirst("^(docker\\.io/)?(library/)?", "");
    }

    /** @param running whether the service has tasks, which would not start again without the image */
    void check(String service, String image, boolean running) {
        long present = imagesOfNodes.stream()
                .filter(images -> images.contains(key(image)))
                .count();
        if (present == imagesOfNodes.size()) {
            return;
        }
        lookupErrors.computeIfAbsent(image, this::lookUp).ifPresent(error -> {
            String problem = "service " + service + ": image " + image + " is missing on some nodes, and cannot be"
                    + " pulled: " + error;
            // An image without a digest may have been built on its nodes, and never came from a registry.
            if (running && (present == 0 || image.contains("@"))) {
                findings.refuse(problem, "if the registry requires a login, run \"skep login REGISTRY\"");
            } else {
                findings.warn(problem);
            }
        });
    }

    private Optional<String> lookUp(String image) {
        try {
            control.images().resolve(image, true);
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(e.getMessage());
        }
    }
}
