package org.skep.ingress.traffic;

import java.util.List;

/**
 * Counts of requests.
 *
 * @param byClass the responses with the status classes 1xx to 5xx
 * @param errors the requests with the result {@link RequestResult#ERROR}
 * @param connectionErrors the requests for which the connection to a task failed, broke or timed out
 * @param byLatency the requests that reached a task, for each of the {@link #LATENCY_LIMITS} and for longer latencies
 * @param latencyMillis the sum of their latencies
 */
public record Counts(List<Long> byClass, long errors, long connectionErrors, List<Long> byLatency, long latencyMillis) {

    /** The upper limits in milliseconds. Nodes of different versions must agree on the limits. */
    static final List<Integer> LATENCY_LIMITS =
            List.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000);

    public long requests() {
        return byClass.stream().mapToLong(count -> count).sum();
    }

    /** @param millis one of the {@link #LATENCY_LIMITS} */
    long slowerThan(int millis) {
        return byLatency.stream()
                .skip(LATENCY_LIMITS.indexOf(millis) + 1L)
                .mapToLong(count -> count)
                .sum();
    }

    /** Returns NaN without requests. */
    public double errorPercent() {
        return 100.0 * errors / requests();
    }

    /** Estimates the 95th percentile of the latency, as Prometheus does. Returns NaN if no request reached a task. */
    public double p95Seconds() {
        double rank = 0.95 * byLatency.stream().mapToLong(count -> count).sum();
        if (rank == 0) {
            return Double.NaN;
        }
        double lower = 0;
        for (int i = 0; i < LATENCY_LIMITS.size(); i++) {
            if (rank <= byLatency.get(i)) {
                return (lower + (LATENCY_LIMITS.get(i) - lower) * rank / byLatency.get(i)) / 1000;
            }
            rank -= byLatency.get(i);
            lower = LATENCY_LIMITS.get(i);
        }
        return lower / 1000;
    }
}
