package org.skep.builds;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.feature.StoredBuild;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.stack.ProjectEngine;

/**
 * The earlier builds of a stack. Builds are not reproducible, and each manager has its own engine, so a build whose
 * inputs have not changed is not repeated: its stored image is used instead.
 *
 * @param node the ID of this node
 */
record EarlierBuilds(String stack, String node, SwarmBuilds builds, StoredImages images, ProjectEngine engine) {

    /** Returns the key of a build from the digest of its inputs and the images that it reads. */
    static String key(String digest, BuildStep step, Map<String, ResolvedImage> earlier) {
        String images = step.dependencies().stream()
                .map(service -> earlier.get(service).reference())
                .sorted()
                .collect(Collectors.joining(" "));
        // The key of a resource has a limited length.
        return digest + "-" + UUID.nameUUIDFromBytes(images.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns an earlier build that can replace the step, after giving its image the step's tags in the engine. */
    Optional<StoredBuild> reuse(BuildStep step, String key) throws InterruptedException {
        Optional<StoredBuild> found = step.build().fresh() ? Optional.empty() : builds.find(stack, key);
        if (found.isEmpty()) {
            return found;
        }
        StoredBuild build = found.get();
        List<String> bases = localBaseImages(step);
        boolean sameBases = build.baseImages().containsAll(bases);
        // Managers pull base images at different times, so only a change on one manager is a reason to build.
        boolean changedHere =
                !build.baseImagesByNode().getOrDefault(node, bases).containsAll(bases);
        if (!sameBases && (step.pull() || changedHere)) {
            return Optional.empty();
        }
        String services = String.join(", ", step.services());
        for (Map.Entry<String, String> digest : build.digests().entrySet()) {
            SwarmImageName image = new SwarmImageName(digest.getKey(), "", digest.getValue());
            if (images.find(image).isPresent()
                    && engine.images().pullAs(image.toString(), step.build().tags())) {
                engine.print("Using the stored image of " + services + ", whose sources have not changed");
                if (!sameBases) {
                    engine.print("warning: this manager's base images may differ from those of the stored image of "
                            + services + "; use --no-cache to build with them");
                }
                return found;
            }
        }
        return Optional.empty();
    }

    /** @param digests the digests of the stored images, by repository */
    void save(BuildStep step, String key, Map<String, String> digests, Optional<StoredBuild> reused)
            throws InterruptedException {
        List<String> bases = localBaseImages(step);
        Map<String, List<String>> basesByNode =
                new HashMap<>(reused.map(StoredBuild::baseImagesByNode).orElse(Map.of()));
        basesByNode.put(node, bases);
        builds.save(new StoredBuild(
                stack, key, digests, reused.map(StoredBuild::baseImages).orElse(bases), basesByNode));
    }

    /** Returns {@code NAME=DIGEST} for each base image that the engine has. */
    private List<String> localBaseImages(BuildStep step) throws InterruptedException {
        List<String> bases = new ArrayList<>();
        for (String image : step.baseImages()) {
            engine.images().contentDigest(image).ifPresent(digest -> bases.add(image + "=" + digest));
        }
        return bases;
    }
}
