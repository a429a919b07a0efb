package org.skep.api.runtime;

import java.util.Map;
import java.util.Set;

/**
 * How a runtime provides the volumes that a task's image declares with {@code VOLUME}. A volume to which neither option
 * applies is new. All targets are normalized absolute paths.
 *
 * @param inherited the names of the replica's existing volumes, by target
 * @param sourceTargets the targets of the task's mounts that also store the image's empty volumes below those targets
 * @param nestedTargets the targets of the image's volumes that such a mount stores even if the image has files there
 * @param usedTargets the targets of the mounts with which an earlier task of the service has run
 * @param usedVolumes the targets at which an earlier task of the service has had an anonymous volume. Any other new
 *     volume must not hide files of a mount in {@code usedTargets}.
 */
public record ImageVolumeOptions(
        Map<String, String> inherited,
        Set<String> sourceTargets,
        Set<String> nestedTargets,
        Set<String> usedTargets,
        Set<String> usedVolumes) {

    public static final ImageVolumeOptions NONE = new ImageVolumeOptions(Map.of(), Set.of(), Set.of());

    public ImageVolumeOptions {
        inherited = Map.copyOf(inherited);
        sourceTargets = Set.copyOf(sourceTargets);
        nestedTargets = Set.copyOf(nestedTargets);
        usedTargets = Set.copyOf(usedTargets);
        usedVolumes = Set.copyOf(usedVolumes);
    }

    /** Creates the options for the first task of a replica. */
    public ImageVolumeOptions(Map<String, String> inherited, Set<String> sourceTargets, Set<String> nestedTargets) {
        this(inherited, sourceTargets, nestedTargets, Set.of(), Set.of());
    }
}
