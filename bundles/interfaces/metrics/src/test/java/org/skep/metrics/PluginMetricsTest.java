package org.skep.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.control.plugin.PluginServices;

class PluginMetricsTest {

    private final PluginServices<MetricSource> sources = new PluginServices<>(Duration.ofMinutes(1));
    private final OpenMetricsWriter writer = new OpenMetricsWriter();

    private String render(Metric... metrics) {
        sources.add("org.example", () -> List.of(metrics));
        new PluginMetrics(sources).writeTo(writer);
        return writer.finish();
    }

    @Test
    void groupsSamplesAndKeepsExactValues() {
        String text = render(
                Metric.gauge("load", "Two\nlines.", Map.of("b", "x\"y", "a", "1"), 0.0000125),
                Metric.counter("runs", "Runs.", Map.of(), 1_893_456_000),
                Metric.gauge("load", "Two\nlines.", Map.of(), Double.POSITIVE_INFINITY));

        assertThat(text.lines())
                .containsExactly(
                        "# HELP skep_load Two\\nlines.",
                        "# TYPE skep_load gauge",
                        "skep_load{a=\"1\",b=\"x\\\"y\"} 0.0000125",
                        "skep_load +Inf",
                        "# HELP skep_runs Runs.",
                        "# TYPE skep_runs counter",
                        "skep_runs_total 1893456000",
                        "# EOF");
    }

    @Test
    void omitsSamplesThatWouldInvalidateTheScrape() {
        writer.gauge("skep_info", "Built in.").value(1);

        String text = render(
                Metric.gauge("info", "Taken.", Map.of(), 2),
                Metric.gauge("bad name", "Invalid.", Map.of(), 3),
                Metric.counter("runs", "Runs.", Map.of(), 4),
                Metric.counter("runs", "Runs.", Map.of(), 5),
                Metric.counter("runs", "Runs.", Map.of("bad-label", "x"), 6),
                Metric.gauge("runs", "Runs.", Map.of("type", "other"), 7),
                Metric.gauge("runs_total", "Taken.", Map.of(), 8));

        assertThat(text.lines().filter(line -> !line.startsWith("#")))
                .containsExactly("skep_info 1", "skep_runs_total 4");
    }

    @Test
    void omitsOnlyTheSourceThatFails() {
        sources.add("org.broken", () -> {
            throw new IllegalStateException("a bug");
        });

        assertThat(render(Metric.gauge("up", "Up.", Map.of(), 1))).contains("skep_up 1\n");
    }
}
