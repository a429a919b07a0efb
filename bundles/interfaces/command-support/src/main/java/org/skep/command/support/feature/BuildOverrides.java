package org.skep.command.support.feature;

import java.util.Map;

/**
 * Build options from the command line, which override the Compose files.
 *
 * @param args additional build arguments
 */
public record BuildOverrides(boolean noCache, boolean pull, Map<String, String> args) {
    public static final BuildOverrides NONE = new BuildOverrides(false, false, Map.of());
}
