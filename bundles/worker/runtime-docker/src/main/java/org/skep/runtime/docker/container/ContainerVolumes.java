package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The mounts of a container, as far as anonymous volumes depend on them.
 *
 * @param targets the targets of all mounts
 * @param volumeNames the names of the engine's volumes by target, without the volumes that only bind a directory
 * @param imageTargets the targets of the image's volumes that are anonymous volumes
 * @param mountedImageTargets the targets of the image's other volumes, at which Skep has requested a mount
 */
record ContainerVolumes(
        String imageId,
        Set<String> targets,
        Map<String, String> volumeNames,

        Set<String> imageTargets,
        Set<String> mountedImageTargets) {

    static ContainerVolumes of(ContainerSnapshot container) {
        JsonNode inspected = container.inspected();
        Set<String> targets = new HashSet<>();
        Map<String, String> names = new HashMap<>();
        for (JsonNode mount : inspected.path("Mounts")) {
            String target = normalize(mount.path("Destination").asText());
            targets.add(target);
            if (mount.path("Type").asText().equals("volume")) {
                names.put(target, mount.path("Name").asText());
            }
        }
        inspected.at("/HostConfig/Tmpfs").fieldNames().forEachRemaining(target -> {
            targets.add(normalize(target));
            names.remove(normalize(target));
        });
        Set<String> imageTargets = new HashSet<>(names.keySet());

        for (JsonNode mount : inspected.at("/HostConfig/Mounts")) {
            String target = normalize(mount.path("Target").asText());

            // Of the volume mounts that Skep requests, only an inherited volume of the image has no options.
            if (mount.hasNonNull("VolumeOptions")) {
                imageTargets.remove(target);
            }
            if (mount.at("/VolumeOptions/DriverConfig/Options/o").asText().equals("bind")) {
                names.remove(target);
            }
        }
        Set<String> mounted = new HashSet<>();
        inspected.at("/Config/Volumes").fieldNames().forEachRemaining(target -> mounted.add(normalize(target)));
        mounted.removeAll(imageTargets);
        return new ContainerVolumes(
                inspected.path("Image").asText(),
                Set.copyOf(targets),
                Map.copyOf(names),
                Set.copyOf(imageTargets),
                Set.copyOf(mounted));
    }

    static String normalize(String target) {
        return Path.of("/", target).normalize().toString();
    }
}
