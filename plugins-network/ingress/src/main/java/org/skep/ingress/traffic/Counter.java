package org.skep.ingress.traffic;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Adds up {@link Counts}. Not thread-safe. */
final class Counter {

    /** Clients choose the paths. A frequent path is usually among the first. */
    private static final int MAX_FAILED_PATHS = 8;

    private final Map<String, Long> failedPaths = new HashMap<>();
    private final long[] byClass = new long[5];
    private final long[] byLatency = new long[Counts.LATENCY_LIMITS.size() + 1];
    private final long[] byResult = new long[RequestResult.values().length];
    private long connectionErrors;
    private long latencyMillis;

    void add(Request.Observed observed) {
        byClass[Math.min(observed.request().status() / 100, byClass.length) - 1]++;
        byResult[observed.result().ordinal()]++;
        String path = observed.request().path();
        // A route without an access log may have confidential paths.
        if (observed.result() == RequestResult.ERROR
                && observed.logged()
                && (failedPaths.size() < MAX_FAILED_PATHS || failedPaths.containsKey(path))) {
            failedPaths.merge(path, 1L, Long::sum);
        }
        connectionErrors += observed.connectionError() ? 1 : 0;
        if (!observed.request().task().equals(Request.NONE)) {
            int bucket = 0;
            while (bucket < byLatency.length - 1 && observed.latencyMillis() > Counts.LATENCY_LIMITS.get(bucket)) {
                bucket++;
            }
            byLatency[bucket]++;
            latencyMillis += observed.latencyMillis();
        }
    }

    void add(Counts counts) {
        Arrays.setAll(byClass, i -> byClass[i] + counts.byClass().get(i));
        Arrays.setAll(byLatency, i -> byLatency[i] + counts.byLatency().get(i));
        byResult[RequestResult.ERROR.ordinal()] += counts.errors();
        connectionErrors += counts.connectionErrors();
        latencyMillis += counts.latencyMillis();
    }

    long requests() {
        return Arrays.stream(byClass).sum();
    }

    /** Results other than errors include only the requests that were added one by one. */
    long count(RequestResult result) {
        return byResult[result.ordinal()];
    }

    Counts counts() {
        return new Counts(
                Arrays.stream(byClass).boxed().toList(),
                count(RequestResult.ERROR),
                connectionErrors,
                Arrays.stream(byLatency).boxed().toList(),
                latencyMillis);
    }

    /** Returns the number of errors by path, for the requests that were added one by one. */
    Map<String, Long> failedPaths() {
        return Map.copyOf(failedPaths);
    }
}
