package org.skep.api.runtime;

/**
 * An anonymous volume of a task, as the runtime has mounted it.
 *
 * @param target a normalized absolute path
 * @param volumeName the name in {@link RuntimeVolumes}; empty if the runtime has mounted a directory instead
 * @param filledByImage whether the image has files at the target. Directories do not count.
 */
public record AnonymousMount(String target, String volumeName, boolean filledByImage) {}
