package org.skep.metrics;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.skep.http.AnswerListener;
import org.skep.http.Exchange;

/** Records the time to first response byte of this node's API, by endpoint, method and status code. */
@Component(service = {AnswerListener.class, ApiLatencyMetrics.class})
public final class ApiLatencyMetrics implements AnswerListener {

    /** The upper bounds of the histogram buckets, in seconds. */
    private static final List<Double> BUCKET_BOUNDS =
            List.of(0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0);

    private static final Pattern FIRST_PATH_SEGMENT = Pattern.compile("(?:/v\\d+\\.\\d+)?/([^/]*)");

    /** Limits label cardinality, because clients can send any path and method. */
    private static final Set<String> ENDPOINTS = Set.of(
            "_ping",
            "auth",
            "build",
            "configs",
            "containers",
            "distribution",
            "events",
            "exec",
            "images",
            "info",
            "metrics",
            "networks",
            "nodes",
            "secrets",
            "services",
            "swarm",
            "system",
            "tasks",
            "version",
            "volumes");

    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "DELETE");

    private record SeriesKey(String endpoint, String method, int status) {

        String[] labels(String... extraLabels) {
            Stream<String> base = Stream.of("endpoint", endpoint, "method", method, "code", Integer.toString(status));
            return Stream.concat(base, Stream.of(extraLabels)).toArray(String[]::new);
        }
    }

    /** Non-cumulative bucket counts. {@code overflow} counts the requests above the last bound. */
    private static final class Histogram {
        private final List<LongAdder> buckets =
                BUCKET_BOUNDS.stream().map(bound -> new LongAdder()).toList();
        private final LongAdder overflow = new LongAdder();
        private final LongAdder totalNanos = new LongAdder();
    }

    private final Map<SeriesKey, Histogram> histograms = new ConcurrentHashMap<>();

    @Override
    public void answered(Exchange exchange, int status, Duration duration) {
        Matcher path = FIRST_PATH_SEGMENT.matcher(exchange.path());
        String endpoint = path.lookingAt() ? path.group(1) : "";
        SeriesKey key = new SeriesKey(
                ENDPOINTS.contains(endpoint) ? endpoint : "other",
                METHODS.contains(exchange.method()) ? exchange.method() : "other",
                status);
        Histogram histogram = histograms.computeIfAbsent(key, any -> new Histogram());
        double seconds = duration.toNanos() / 1e9;
        int bucketIndex = 0;
        while (bucketIndex < BUCKET_BOUNDS.size() && seconds > BUCKET_BOUNDS.get(bucketIndex)) {
            bucketIndex++;
        }
        (bucketIndex < BUCKET_BOUNDS.size() ? histogram.buckets.get(bucketIndex) : histogram.overflow).increment();
        histogram.totalNanos.add(duration.toNanos());
    }

    void writeTo(OpenMetricsWriter writer) {
        writer.histogram(
                "skep_api_request_duration_seconds",
                "Time until the response to an API request started, by first path segment.");
        histograms.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(SeriesKey::toString)))
                .forEach(entry -> writeSeries(entry.getKey(), entry.getValue(), writer));
    }

    private static void writeSeries(SeriesKey key, Histogram histogram, OpenMetricsWriter writer) {
        long cumulativeCount = 0;
        for (int i = 0; i < BUCKET_BOUNDS.size(); i++) {
            cumulativeCount += histogram.buckets.get(i).sum();
            writer.sample(
                    "_bucket",
                    cumulativeCount,
                    key.labels("le", BUCKET_BOUNDS.get(i).toString()));
        }
        cumulativeCount += histogram.overflow.sum();
        writer.sample("_bucket", cumulativeCount, key.labels("le", "+Inf"));
        writer.sample("_count", cumulativeCount, key.labels());
        writer.sample("_sum", histogram.totalNanos.sum() / 1e9, key.labels());
    }
}
