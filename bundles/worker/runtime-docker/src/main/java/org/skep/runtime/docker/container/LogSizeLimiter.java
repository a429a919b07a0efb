package org.skep.runtime.docker.container;

import java.util.HashMap;
import java.util.Map;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.TaskDescription;

/** Adds a size limit to a container's {@code json-file} log if neither the service nor the engine sets a limit. */
public record LogSizeLimiter(Defaults defaults) {

    private static final String JSON_FILE = "json-file";
    private static final String MAX_SIZE = "max-size";
    private static final String MAX_FILE = "max-file";

    /** Provides the engine's default log driver and options. */
    @FunctionalInterface
    public interface Defaults {
        /** @param task the task whose container is about to be created */
        LogDriver get(TaskDescription task) throws InterruptedException;
    }

    /** Returns the log settings for the task's container. */
    LogDriver apply(TaskDescription task) throws InterruptedException {
        LogDriver requested = task.container().log();
        boolean usesDefaultDriver = requested.name().isEmpty();
        if (requested.options().containsKey(MAX_SIZE)
                || !(usesDefaultDriver || requested.name().equals(JSON_FILE))) {
            return requested;
        }
        LogDriver engine = defaults.get(task);
        // The engine applies its default options only to its default driver.
        boolean inheritsOptions = engine.name().equals(JSON_FILE);
        if (inheritsOptions ? engine.options().containsKey(MAX_SIZE) : usesDefaultDriver) {
            return requested;
        }
        Map<String, String> options = new HashMap<>(requested.options());
        options.put(MAX_SIZE, "50m");
        options.putIfAbsent(MAX_FILE, "2");
        return new LogDriver(JSON_FILE, options);
    }
}
