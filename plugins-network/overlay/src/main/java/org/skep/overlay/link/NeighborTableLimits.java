package org.skep.overlay.link;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.overlay.host.HostSystem;

/**
 * Raises the size of the kernel's neighbor (ARP) tables to the values that Docker's overlay driver sets. By default,
 * all containers of a host share 1,024 entries, and the kernel drops packets when the table is full.
 */
public final class NeighborTableLimits {

    private static final Map<String, Integer> MINIMUM =
            Map.of("gc_thresh1", 8192, "gc_thresh2", 49152, "gc_thresh3", 65536);

    private NeighborTableLimits() {}

    /**
     * Raises each limit that is too low.
     *
     * @return a warning if a limit cannot be raised
     */
    public static Optional<String> raise(HostSystem host) {
        try {
            for (String family : List.of("ipv4", "ipv6")) {
                MINIMUM.forEach((name, minimum) -> {
                    // Skip a missing file: only the host's initial network namespace has these settings.
                    Path setting = Path.of("/proc/sys/net", family, "neigh/default", name);
                    if (host.read(setting)
                            .filter(value -> Long.parseLong(value) < minimum)
                            .isPresent()) {
                        host.write(setting, minimum.toString());
                    }
                });
            }
            return Optional.empty();
        } catch (SkepException e) {
            return Optional.of(
                    "tasks can lose packets if this host runs many tasks, because the kernel's neighbor table "
                            + "cannot be enlarged: "
                            + e.getMessage());
        }
    }
}
