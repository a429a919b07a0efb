package org.skep.itests.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.itests.ProcessRunner;
import org.skep.itests.hosts.BackgroundProcess;

/**
 * Compares the throughput and latency of network routes. The routes alternate in one-second runs and the result is the
 * median ratio of all rounds, so that background load affects them equally.
 */
final class ThroughputComparison implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern RATE = Pattern.compile("Requests/sec: +([0-9.]+)");
    private static final Pattern MEDIAN = Pattern.compile("50% +([0-9.]+)(us|ms|s)");
    private static final Map<String, Double> MICROS_PER_UNIT = Map.of("us", 1.0, "ms", 1e3, "s", 1e6);

    private final List<BackgroundProcess> servers = new ArrayList<>();

    /**
     * A route to a server.
     *
     * @param clientWrapper wraps a command so that it runs at the client's location
     * @param iperfPort the port of {@code iperf3}
     * @param httpPort the port of the {@link StaticHttpServer}
     */
    record Route(UnaryOperator<List<String>> clientWrapper, String address, int iperfPort, int httpPort) {}

    /** A route and its baseline. Without a baseline, the results are in Gbit/s, requests per second and microseconds. */
    record RoutePair(String label, Route route, Optional<Route> baseline) {
        RoutePair(String label, Route route, Route baseline) {
            this(label, route, Optional.of(baseline));
        }
    }

    /** Starts an iperf3 server and an HTTP server. */
    void startServers(UnaryOperator<List<String>> wrapper, int iperfPort, int httpPort) {
        for (List<String> server : List.of(
                List.of("iperf3", "-s", "--logfile", "/dev/null", "-p", String.valueOf(iperfPort)),
                BackgroundProcess.javaCommand(StaticHttpServer.class, String.valueOf(httpPort)))) {
            servers.add(BackgroundProcess.start(wrapper.apply(BackgroundProcess.killedOnEof(server))));
        }
    }

    /** @param sink receives the label and the median ratio of each comparison */
    void compare(List<RoutePair> pairs, int rounds, ResultSink sink) {
        pairs.stream()
                .flatMap(pair -> Stream.concat(Stream.of(pair.route()), pair.baseline().stream()))
                .forEach(route -> MultiHostBench.await(() -> isReachable(route)));
        compare(pairs, "throughput", rounds, ThroughputComparison::measureGigabits, sink);
        compare(pairs, "requests/s of 200 connections", rounds, ThroughputComparison::measureRequestRate, sink);
        compare(pairs, "round trip", rounds, ThroughputComparison::measureRoundTrip, sink);
    }

    @FunctionalInterface
    interface ResultSink {
        void accept(String label, double ratio);
    }

    private static void compare(
            List<RoutePair> pairs, String kind, int rounds, ToDoubleFunction<Route> metric, ResultSink sink) {
        Map<RoutePair, List<Double>> ratios = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            Map<Route, Double> values = new HashMap<>();
            Function<Route, Double> value = route -> values.computeIfAbsent(route, metric::applyAsDouble);
            pairs.forEach(pair -> ratios.computeIfAbsent(pair, key -> new ArrayList<>())
                    .add(value.apply(pair.route()) / pair.baseline().map(value).orElse(1.0)));
            System.err.println(kind + ": " + values.values());
        }
        ratios.forEach((pair, all) -> sink.accept(pair.label() + ", " + kind, MultiHostBench.median(all)));
    }

    private static boolean isReachable(Route route) {
        String url = "http://" + route.address() + ":" + route.httpPort() + "/";
        return ProcessRunner.run(route.clientWrapper().apply(List.of("curl", "-sf", "-m", "2", url)))
                        .status()
                == 0;
    }

    private static double measureGigabits(Route route) {
        String report =
                run(route, "iperf3", "-J", "-t", "1", "-c", route.address(), "-p", String.valueOf(route.iperfPort()));
        try {
            return JSON.readTree(report).at("/end/sum_received/bits_per_second").asDouble() / 1e9;
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(report, e);
        }
    }

    private static double measureRequestRate(Route route) {
        return Double.parseDouble(findMatch(RATE, wrk(route, 200)).group(1));
    }

    private static double measureRoundTrip(Route route) {
        Matcher median = findMatch(MEDIAN, wrk(route, 1));
        return Double.parseDouble(median.group(1)) * MICROS_PER_UNIT.get(median.group(2));
    }

    private static String wrk(Route route, int connections) {
        String url = "http://" + route.address() + ":" + route.httpPort() + "/";
        String report = run(route, "wrk", "-t1", "-c" + connections, "-d1s", "--latency", url);
        if (report.contains("Socket errors")) {
            throw new IllegalStateException(report);
        }
        return report;
    }

    private static Matcher findMatch(Pattern pattern, String report) {
        Matcher matcher = pattern.matcher(report);
        if (!matcher.find()) {
            throw new IllegalStateException(report);
        }
        return matcher;
    }

    private static String run(Route route, String... command) {
        return ProcessRunner.run(route.clientWrapper().apply(List.of(command))).expectSuccess();
    }

    /** Stops the servers. */
    @Override
    public void close() {
        servers.forEach(BackgroundProcess::close);
    }
}
