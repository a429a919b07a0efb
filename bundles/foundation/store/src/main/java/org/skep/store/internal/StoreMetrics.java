package org.skep.store.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.store.Kind;
import org.skep.store.Store;

/** Reports how many objects this manager has read, which shows work that grows with the size of the swarm. */
@Component
public final class StoreMetrics implements MetricSource {

    private final Store store;

    @Activate
    public StoreMetrics(@Reference Store store) {
        this.store = store;
    }

    @Override
    public List<Metric> metrics() {
        Tables tables = ((TablesView) store.view()).tables();
        return Arrays.stream(Kind.values())
                .map(kind -> Metric.counter(
                        "store_objects_read",
                        "Objects that this manager has read from its copy of the state, by kind.",
                        Map.of("kind", kind.name().toLowerCase(Locale.ROOT)),
                        (double) tables.of(kind).readCount()))
                .toList();
    }
}
