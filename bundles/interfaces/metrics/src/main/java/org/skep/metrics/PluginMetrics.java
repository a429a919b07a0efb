package org.skep.metrics;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.monitor.Metric;
import org.skep.api.monitor.MetricSource;
import org.skep.control.plugin.PluginService;
import org.skep.control.plugin.PluginServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the metrics of plug-ins. Invalid samples are omitted, because Prometheus would reject the whole scrape. */
@Component(service = PluginMetrics.class)
public final class PluginMetrics {

    private static final Logger LOG = LoggerFactory.getLogger(PluginMetrics.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_SAMPLES_PER_SOURCE = 10_000;
    private static final String PREFIX = "skep_";
    private static final Pattern NAME = Pattern.compile("(?!__)[a-zA-Z_][a-zA-Z0-9_]*");

    private final PluginServices<MetricSource> sources;
    private final AtomicReference<Set<String>> lastOmitted = new AtomicReference<>(Set.of());

    public PluginMetrics() {
        this(new PluginServices<>(TIMEOUT));
    }

    PluginMetrics(PluginServices<MetricSource> sources) {
        this.sources = sources;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(ComponentServiceObjects<MetricSource> objects) {
        sources.bind(objects);
    }

    void unbindSource(ComponentServiceObjects<MetricSource> objects) {
        sources.unbind(objects);
    }

    /** Call this method after Skep's own metrics are written, so that a plug-in cannot reuse their names. */
    void writeTo(OpenMetricsWriter writer) {
        Map<String, List<Metric>> families = new LinkedHashMap<>();
        for (Metric metric : collect()) {
            families.computeIfAbsent(PREFIX + metric.name(), name -> new ArrayList<>())
                    .add(metric);
        }
        Set<String> omitted = new HashSet<>();
        families.forEach((name, samples) -> {
            if (!writeFamily(writer, name, samples)) {
                omitted.add(name);
            }
        });
        if (!lastOmitted.getAndSet(omitted).containsAll(omitted)) {
            LOG.warn("Omitted samples of plug-ins with an invalid or duplicate name, type or labels: {}", omitted);
        }
    }

    /** Starts all calls first, so that slow sources share one timeout. */
    private List<Metric> collect() {
        List<Supplier<List<Metric>>> calls = new ArrayList<>();
        for (PluginService<MetricSource> source : sources.all()) {
            PluginService<MetricSource>.Call<List<Metric>> call = source.start(PluginMetrics::read);
            calls.add(call::getOrCancel);
        }
        List<Metric> metrics = new ArrayList<>();
        for (Supplier<List<Metric>> call : calls) {
            try {
                metrics.addAll(call.get());
            } catch (SkepException e) {
                // Expected on a worker, where a plug-in cannot read the swarm's state.
                LOG.debug("Omitted the metrics of a plug-in: {}", e.line());
            }
        }
        return metrics;
    }

    private static List<Metric> read(MetricSource source) {
        List<Metric> metrics = source.metrics();
        return List.copyOf(metrics.subList(0, Math.min(metrics.size(), MAX_SAMPLES_PER_SOURCE)));
    }

    /** Returns whether all samples were written. */
    private static boolean writeFamily(OpenMetricsWriter writer, String name, List<Metric> samples) {
        Metric first = samples.get(0);
        boolean counter = first.type() == Metric.Type.COUNTER;
        String suffix = counter ? "_total" : "";
        if (!NAME.matcher(name).matches() || writer.isTaken(name) || writer.isTaken(name + suffix)) {
            return false;
        }
        String help = String.valueOf(first.help());
        if (counter) {
            writer.counter(name, help);
        } else {
            writer.gauge(name, help);
        }
        Set<Map<String, String>> written = new HashSet<>();
        for (Metric sample : samples) {
            if (sample.type() == first.type() && hasValidLabels(sample) && written.add(sample.labels())) {
                writer.sample(suffix, exactValue(sample.value()), labels(sample));
            }
        }
        return written.size() == samples.size();
    }

    private static boolean hasValidLabels(Metric sample) {
        return sample.labels().keySet().stream().allMatch(NAME.asMatchPredicate());
    }

    private static String[] labels(Metric sample) {
        Map<String, String> sorted = new TreeMap<>(sample.labels());
        return sorted.entrySet().stream()
                .flatMap(label -> Stream.of(label.getKey(), label.getValue()))
                .toArray(String[]::new);
    }

    /** The writer would round a {@code Double} to six decimal places. */
    private static Number exactValue(double value) {
        if (!Double.isFinite(value)) {
            return value;
        }
        BigDecimal decimal = BigDecimal.valueOf(value).stripTrailingZeros();
        return decimal.setScale(Math.max(0, decimal.scale()));
    }
}
