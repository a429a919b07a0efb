package org.skep.metrics;

import java.util.TreeMap;
import org.skep.protocol.control.CapacityUsage;

/** Metrics for how full the managers are. */
record CapacityMetrics(CapacityUsage usage) {

    void writeTo(OpenMetricsWriter writer) {
        writer.gauge("skep_capacity_used_bytes", "Estimated memory that the swarm's state uses or has reserved.")
                .value(usage.getUsedBytes());
        writer.gauge("skep_capacity_limit_bytes", "Capacity of the smallest manager. Growth beyond it is refused.")
                .value(usage.getLimitBytes());
        writer.gauge("skep_capacity_manager_bytes", "Capacity of each manager that reports one.");
        new TreeMap<>(usage.getManagerBytesMap())
                .forEach((hostname, bytes) -> writer.value(bytes, "hostname", hostname));
    }
}
