package org.skep.api.runtime;

import java.util.List;
import java.util.Map;

/**
 * Information about a runtime and its host.
 *
 * @param version the engine's version
 * @param os the operating system, such as {@code linux}
 * @param architecture the output of {@code uname -m}, such as {@code x86_64}
 * @param nanoCpus the host's CPU capacity in billionths of a CPU
 * @param memoryBytes the host's memory
 * @param logDrivers the available logging drivers; empty if unknown
 * @param genericResources the generic resources that are configured in the engine
 * @param labels the labels that are configured in the engine
 */
public record RuntimeInfo(
        String version,
        String os,
        String architecture,
        long nanoCpus,
        long memoryBytes,
        List<String> logDrivers,
        List<GenericResource> genericResources,
        Map<String, String> labels) {
    public RuntimeInfo {
        logDrivers = List.copyOf(logDrivers);
        genericResources = List.copyOf(genericResources);
        labels = Map.copyOf(labels);
    }

    /** Creates the information for a runtime without labels. */
    public RuntimeInfo(
            String version,
            String os,
            String architecture,
            long nanoCpus,
            long memoryBytes,
            List<String> logDrivers,
            List<GenericResource> genericResources) {
        this(version, os, architecture, nanoCpus, memoryBytes, logDrivers, genericResources, Map.of());
    }

    /** Creates the information for a runtime without logging drivers or generic resources. */
    public RuntimeInfo(String version, String os, String architecture, long nanoCpus, long memoryBytes) {
        this(version, os, architecture, nanoCpus, memoryBytes, List.of(), List.of());
    }
}
