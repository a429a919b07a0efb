package org.skep.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Principal;
import org.skep.http.Exchange;
import org.skep.http.HttpHandler;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.control.Managers;

/** Serves {@code /metrics}. A worker reports only its local metrics. */
@Component(property = HttpHandler.PATH + "=/metrics")
public final class MetricsHandler implements HttpHandler {

    private static final String CONTENT_TYPE = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private final NodeConfig config;
    private final Control control;
    private final Supplier<String> nodeId;
    private final ApiLatencyMetrics latencies;
    private final PluginMetrics plugins;
    private final Clock clock;

    @Activate
    public MetricsHandler(
            @Reference NodeConfig config,
            @Reference Control control,
            @Reference SwarmLifecycle swarm,
            @Reference ApiLatencyMetrics latencies,
            @Reference PluginMetrics plugins) {
        this(config, control, () -> swarm.membership().nodeId(), latencies, plugins, Clock.systemUTC());
    }

    MetricsHandler(
            NodeConfig config,
            Control control,
            Supplier<String> nodeId,
            ApiLatencyMetrics latencies,
            PluginMetrics plugins,
            Clock clock) {
        this.config = config;
        this.control = control.withDefault(Principal.DAEMON);
        this.nodeId = nodeId;
        this.latencies = latencies;
        this.plugins = plugins;
        this.clock = clock;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        if (!exchange.method().equals("GET") && !exchange.method().equals("HEAD")) {
            throw SkepException.user("INVALID_ARGUMENT", "the /metrics endpoint is read-only", "use GET");
        }
        StackScope scope = control.scopeOf(exchange.caller().user());
        if (scope.isLimited()) {
            throw scope.forbidden("read the metrics");
        }
        exchange.answer(200, Map.of("Content-Type", CONTENT_TYPE), render().getBytes(StandardCharsets.UTF_8));
    }

    String render() {
        OpenMetricsWriter writer = new OpenMetricsWriter();
        writer.gauge("skep_info", "Version and hostname of this node. The value is always 1.")
                .value(1, "version", config.version(), "hostname", config.hostname());
        writeClusterMetrics(writer);
        latencies.writeTo(writer);
        plugins.writeTo(writer);
        return writer.finish();
    }

    private void writeClusterMetrics(OpenMetricsWriter writer) {
        try {
            Managers raftStatus = control.clusters().managers();
            RaftMetrics.of(raftStatus, config.stateDir().resolve("raft")).writeTo(writer, nodeId.get());
            if (raftStatus.hasCapacity()) {
                new CapacityMetrics(raftStatus.getCapacity()).writeTo(writer);
            }
            // Without a leader, the list calls would block and the whole scrape would time out.
            if (!raftStatus.getLeader().isEmpty()) {
                List<Node> nodes = control.nodes().list();
                List<Service> services = control.services().list();
                // One scrape at a time, because the status of a service needs memory for each of its slots.
                synchronized (this) {
                    new ClusterMetrics(nodes, services, control.localTasks(), clock.instant()).writeTo(writer);
                }
            }
        } catch (SkepException e) {
            // This node is not a manager, or cannot read the cluster state. Report the remaining metrics.
        }
    }
}
