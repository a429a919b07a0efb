package org.skep.api.monitor;

import java.util.List;

/** Adds metrics to the node's Prometheus endpoint. Register an implementation as a service. */
public interface MetricSource {

    /** Returns the current samples. Skep omits a source that throws or takes longer than two seconds. */
    List<Metric> metrics();
}
