package org.skep.api.runtime;

import java.util.Map;

/**
 * The logging driver of a task.
 *
 * @param name the driver's name; empty for the runtime's default
 */
public record LogDriver(String name, Map<String, String> options) {

    public static final LogDriver DEFAULT = new LogDriver("", Map.of());

    public LogDriver {
        options = Map.copyOf(options);
    }
}
