package org.skep.api.runtime;

import java.util.OptionalLong;

/**
 * The resource limits and reservations of a task.
 *
 * @param limitNanoCpus the CPU limit in billionths of a CPU; 0 for no limit
 * @param limitMemoryBytes the memory limit; 0 for no limit
 * @param reservedNanoCpus the CPU reservation; 0 for none
 * @param reservedMemoryBytes the memory reservation; 0 for none
 * @param swapBytes the swap allowed in addition to the memory limit; -1 for no limit, empty for the runtime's default
 * @param swappiness from 0 to 100; empty for the host's value
 */
public record ResourceLimits(
        long limitNanoCpus,
        long limitMemoryBytes,
        long reservedNanoCpus,
        long reservedMemoryBytes,
        OptionalLong swapBytes,
        OptionalLong swappiness) {

    public static final ResourceLimits NONE = new ResourceLimits(0, 0, 0, 0);

    /** Uses the default swap settings. */
    public ResourceLimits(long limitNanoCpus, long limitMemoryBytes, long reservedNanoCpus, long reservedMemoryBytes) {
        this(
                limitNanoCpus,
                limitMemoryBytes,
                reservedNanoCpus,
                reservedMemoryBytes,
                OptionalLong.empty(),
                OptionalLong.empty());
    }
}
