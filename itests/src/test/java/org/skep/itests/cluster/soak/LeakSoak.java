package org.skep.itests.cluster.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.itests.bench.HttpLoadClient;
import org.skep.itests.bench.LoadReport;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * {@code itests/bench/run soak}: repeats {@link LeakWorkload}, and prints {@code label|Skep|unit|} for each result. The
 * argument is the duration in minutes. Exits with status 1 unless every {@link Measure} has stopped growing.
 *
 * <p>After the warm-up, the leader changes in each cycle for half of the time, and then stays. The two phases have
 * separate verdicts, because a leader change discards the leader's components, and with them their leaks.
 */
public final class LeakSoak {

    private static final int REQUESTS_PER_SECOND = 20;

    /**
     * The full collections of the samples must not cause elections. With the default number of retained changes, the
     * tables would grow by megabytes for most of the hour.
     */
    private static final String JVM_OPTIONS =
            "-Dskep.cds.after=1000000 -Dskep.raft.missed-heartbeats=16 -Dskep.store.retained-changes=32 "
                    + HostSampler.JVM_OPTIONS;

    private final SwarmFixture swarm;
    private final LeakWorkload workload;
    private final Map<VirtualHost, HostSampler> samplers = new LinkedHashMap<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private int cycles;

    private enum Phase {
        CHANGING_LEADER,
        STABLE_LEADER
    }

    private record Sample(VirtualHost host, Phase phase, Map<Measure, Long> values) {}

    private LeakSoak(VirtualHosts hosts) throws IOException {
        for (VirtualHost host : hosts.all()) {
            HostSampler.separatePids(host);
            host.skepd().setJvmOptions(JVM_OPTIONS).options("--runtime", "docker", "--reboot-command", "false");
        }
        swarm = SwarmFixture.of(hosts.all(), List.of());
        for (VirtualHost host : hosts.all()) {
            String nodeId = host.skep("node inspect --format {{.ID}} self")
                    .expectSuccess()
                    .strip();
            host.skepd().stop();
            FullLogs.write(host.state(), nodeId);
            host.skepd().start();
            swarm.awaitHealthy();
        }
        Path backups = Files.createDirectory(hosts.get(1).home().resolve("backups"));
        hosts.all().forEach(host -> samplers.put(host, new HostSampler(host, backups)));
        workload = new LeakWorkload(
                swarm, Files.createDirectory(hosts.get(1).home().resolve("site")));
        workload.prepare(backups);
    }

    public static void main(String[] arguments) throws IOException {
        Instant end = Instant.now().plus(Duration.ofMinutes(Long.parseLong(arguments[0])));
        VirtualHosts hosts = VirtualHosts.of(3).withEngines();
        hosts.start("soak");
        boolean passed = false;
        try {
            passed = new LeakSoak(hosts).run(hosts, end);
        } finally {
            if (!passed) {
                hosts.collectDiagnostics("the soak test failed");
                System.err.println("The logs and class histograms are kept in itests/target/work/"
                        + hosts.get(1).home().getParent().getFileName());
            }
            hosts.close(!passed);
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run(VirtualHosts hosts, Instant end) throws IOException {
        String[] arguments = Stream.concat(Stream.of("--rate=" + REQUESTS_PER_SECOND), workload.urls().stream())
                .toArray(String[]::new);
        BackgroundProcess load = BackgroundProcess.start(
                hosts.externalCommand(BackgroundProcess.javaCommand(HttpLoadClient.class, arguments)));
        try {
            runPhases(end);
        } finally {
            reportRequests(LoadReport.finish(load));
        }
        print("cycles", cycles, "");
        for (Measure measure : Measure.values()) {
            samplers.keySet().forEach(host -> report(measure, host));
        }
        problems.forEach(System.err::println);
        return problems.isEmpty();
    }

    private void runPhases(Instant end) throws IOException {
        while (cycles < LeakWorkload.WARM_UP_CYCLES) {
            runCycle(Phase.CHANGING_LEADER);
        }
        // The warm-up's samples only show early that the measures can be read.
        samples.clear();
        Instant half = end.minus(Duration.between(Instant.now(), end).dividedBy(2));
        runPhase(Phase.CHANGING_LEADER, half);
        long term = term();
        runPhase(Phase.STABLE_LEADER, end);
        if (term() != term) {
            problems.add("an election interrupted the phase with a stable leader");
        }
    }

    private void runPhase(Phase phase, Instant end) throws IOException {
        int before = cycles;
        do {
            runCycle(phase);
        } while (Instant.now().isBefore(end));
        if (cycles - before < Trend.MIN_SAMPLES) {
            problems.add("the phase %s had %d cycles, but a verdict needs %d: raise --minutes"
                    .formatted(phase, cycles - before, Trend.MIN_SAMPLES));
        }
    }

    private void runCycle(Phase phase) throws IOException {
        if (phase == Phase.CHANGING_LEADER) {
            workload.changeLeader();
        }
        workload.runCycle();
        cycles++;
        for (VirtualHost host : samplers.keySet()) {
            Map<Measure, Long> values = samplers.get(host).sample(cycles);
            samples.add(new Sample(host, phase, values));
            System.err.printf("cycle %d, %s: %s%n", cycles, host, values);
        }
    }

    private long term() {
        return SwarmFixture.swarmStatus(swarm.anyManager()).required("Term").asLong();
    }

    private void reportRequests(LoadReport report) {
        print("requests", report.requests(), "");
        print("  failed", report.failures().size(), "");
        if (!report.failures().isEmpty()) {
            problems.add("the first failed request: " + report.failures().get(0));
        }
    }

    private void report(Measure measure, VirtualHost host) {
        List<Sample> ofHost =
                samples.stream().filter(sample -> sample.host() == host).toList();
        print(measure.label() + ", " + host + ", first", ofHost.get(0).values().get(measure), measure.unit());
        print("  last", ofHost.getLast().values().get(measure), measure.unit());
        for (Phase phase : Phase.values()) {
            List<Long> series = ofHost.stream()
                    .filter(sample -> sample.phase() == phase)
                    .map(sample -> sample.values().get(measure))
                    .toList();
            // runPhase has reported a shorter series.
            if (series.size() >= Trend.MIN_SAMPLES && measure.trend().keepsGrowing(series)) {
                problems.add(
                        "%s on %s keeps growing in the phase %s: %s".formatted(measure.label(), host, phase, series));
            }
        }
    }

    private static void print(String label, long value, String unit) {
        System.out.println(label + "|" + value + "|" + unit + "|");
    }
}
