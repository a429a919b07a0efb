package org.skep.history.usage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.monitor.SeriesSource;
import org.skep.api.monitor.Unit;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;

/** Samples the CPU, memory and disk of the nodes' hosts. */
@Component
public final class NodeSeries implements SeriesSource {

    /** Leaves most of the history for services and routes. */
    private static final int MAX_NODES = 300;

    private final Swarm swarm;
    private final NodeQueries queries;
    private volatile Map<String, HostUsage.Response> previous = Map.of();

    @Activate
    public NodeSeries(@Reference Swarm swarm, @Reference NodeQueries queries) {
        this.swarm = swarm;
        this.queries = queries;
    }

    /** 100% means that all CPUs are busy. */
    static SeriesKey cpu(String nodeId) {
        return new SeriesKey(SeriesKey.NODE, nodeId, "cpu", Unit.PERCENT);
    }

    static SeriesKey memory(String nodeId) {
        return new SeriesKey(SeriesKey.NODE, nodeId, "memory", Unit.BYTES);
    }

    static SeriesKey disk(String nodeId) {
        return new SeriesKey(SeriesKey.NODE, nodeId, "disk", Unit.PERCENT);
    }

    @Override
    public Map<SeriesKey, Double> sample() throws InterruptedException {
        List<NodeInfo> nodes = swarm.localView().nodes().stream()
                .filter(node -> !node.down())
                .limit(MAX_NODES)
                .toList();
        Map<String, HostUsage.Response> current =
                queries.send(HostUsage.QUERY, new HostUsage.Request(), nodes).values();
        Map<SeriesKey, Double> samples = new HashMap<>();
        current.forEach((id, usage) -> {
            samples.put(memory(id), (double) usage.memoryBytes());
            samples.put(disk(id), usage.diskPercent());
            HostUsage.Response before = previous.getOrDefault(id, usage);
            long ticks = usage.totalTicks() - before.totalTicks();
            // The counters start again after a reboot.
            if (ticks > 0 && usage.busyTicks() >= before.busyTicks()) {
                samples.put(cpu(id), 100.0 * (usage.busyTicks() - before.busyTicks()) / ticks);
            }
        });
        previous = current;
        return samples;
    }
}
