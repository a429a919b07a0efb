package org.skep.itests.bench;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;

/** Counts failed requests to a published port during a rolling update and during a host failure. */
final class RequestLossBench {

    private static final String SERVICE = "web";
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    /** After this time, a host failure should no longer affect requests. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(6);

    private final OrchestratorDriver orchestrator;
    private final VirtualHosts hosts;
    private final VirtualHost first;

    RequestLossBench(OrchestratorDriver orchestrator, VirtualHosts hosts) {
        this.orchestrator = orchestrator;
        this.hosts = hosts;
        this.first = hosts.get(1);
    }

    @FunctionalInterface
    interface ResultSink {
        void accept(String label, String unit, double value);
    }

    /** Leaves one host powered off. */
    void measure(ResultSink sink) {
        List<String> arguments = new ArrayList<>(List.of("create", "--detach", "--name", SERVICE, "--replicas", "6"));
        arguments.addAll(orchestrator.serviceCreateFlags());
        arguments.addAll(List.of("--publish", "8080:80", "--update-order", "start-first", "web:v1"));
        orchestrator.runServiceCommand(first, arguments.toArray(String[]::new));
        MultiHostBench.await(() -> orchestrator.running(first, SERVICE).size() == 6);
        measureUpdate(sink);
        measureHostFailure(sink);
        orchestrator.removeService(first, SERVICE);
    }

    private void measureUpdate(ResultSink sink) {
        BackgroundProcess client = startClient(hosts.all());
        orchestrator.runServiceCommand(first, "update", "--detach", "--image", "web:v2", SERVICE);
        MultiHostBench.await(() -> orchestrator.updateState(first, SERVICE).equals("completed"));
        MultiHostBench.pause(SETTLE_TIME);
        LoadReport report = LoadReport.finish(client);
        sink.accept("requests while a service is updated, start-first", "", report.requests());
        sink.accept("of which lost", "", report.failures().size());
    }

    private void measureHostFailure(ResultSink sink) {
        BackgroundProcess client = startClient(hosts.all().subList(0, 2));
        Instant begin = Instant.now();
        hosts.get(3).powerOff();
        MultiHostBench.pause(FAILOVER_TIME.multipliedBy(2));
        LoadReport report = LoadReport.finish(client);
        long last = report.failures().stream()
                .mapToLong(failure -> Duration.between(begin, failure.start()).toMillis())
                .max()
                .orElse(0);
        sink.accept("host lost, until the last lost request begins", "s", last / 1e3);
        sink.accept("requests lost that begin 6 s later", "", report.failuresSince(begin.plus(FAILOVER_TIME)));
    }

    private BackgroundProcess startClient(List<VirtualHost> targets) {
        String[] urls = targets.stream()
                .map(host -> "http://" + host.address() + ":8080/")
                .toArray(String[]::new);
        BackgroundProcess client = BackgroundProcess.start(
                hosts.externalCommand(BackgroundProcess.javaCommand(HttpLoadClient.class, urls)));
        MultiHostBench.pause(SETTLE_TIME);
        return client;
    }
}
