package org.skep.api.runtime;

import java.util.Map;
import java.util.Objects;

/**
 * A volume that the runtime stores itself. The driver, options and labels apply only if the volume is created.
 *
 * @param name empty for an anonymous volume
 */
public record RuntimeVolume(String name, String driver, Map<String, String> options, Map<String, String> labels) {
    public RuntimeVolume {
        Objects.requireNonNull(name);
        Objects.requireNonNull(driver);
        options = Map.copyOf(options);
        labels = Map.copyOf(labels);
    }
}
