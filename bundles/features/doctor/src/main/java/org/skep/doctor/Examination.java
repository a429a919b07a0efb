package org.skep.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries.Responses;
import org.skep.control.Diagnostics;
import org.skep.doctor.CheckRunner.Result;
import org.skep.doctor.HostChecks.Part;
import org.skep.doctor.HostChecks.Report;
import org.skep.doctor.HostChecks.Request;
import org.skep.doctor.Hosts.Host;

/** Runs the checks of nodes and of the swarm, and combines their findings. */
@Component(service = {Examination.class, Diagnostics.class})
public final class Examination implements Diagnostics {

    private static final Duration SWARM_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration MAX_CLOCK_OFFSET = Duration.ofSeconds(2);

    private static final Comparator<Result> ERRORS_FIRST = Comparator.comparing(
                    (Result result) -> !result.finding().error())
            .thenComparing(Result::check)
            .thenComparing(result -> result.finding().node().orElse(""));

    private final Hosts hosts;
    private final HostChecks hostChecks;
    private final List<SwarmCheck> swarmChecks = new CopyOnWriteArrayList<>();

    @Activate
    public Examination(@Reference Hosts hosts, @Reference HostChecks hostChecks) {
        this.hosts = hosts;
        this.hostChecks = hostChecks;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addCheck(SwarmCheck check) {
        swarmChecks.add(check);
    }

    void removeCheck(SwarmCheck check) {
        swarmChecks.remove(check);
    }

    @Override
    public SortedMap<String, String> errors() throws InterruptedException {
        SortedMap<String, String> errors = new TreeMap<>();
        for (Result result : run(hosts.all(), /* wholeSwarm= */ true)) {
            if (result.finding().error()) {
                errors.putIfAbsent(
                        result.check()
                                + result.finding().node().map(" on "::concat).orElse(""),
                        result.finding().problem());
            }
        }
        return errors;
    }

    /** @param wholeSwarm whether to include the findings that concern none of the nodes */
    List<Result> run(List<Host> nodes, boolean wholeSwarm) throws InterruptedException {
        List<SwarmCheck> checks = hosts.view().isPresent() ? swarmChecks : List.of();
        Set<String> names = nodes.stream().map(Host::name).collect(Collectors.toSet());
        ExecutorService threads = CheckRunner.newThreads();
        try {
            Future<List<Result>> ofSwarm = threads.submit(() -> CheckRunner.run(checks, SWARM_TIMEOUT));
            List<Result> ofNodes = checkNodes(nodes);
            if (wholeSwarm) {
                hosts.swarmNotChecked().ifPresent(finding -> ofNodes.add(new Result("swarm", finding)));
            }
            // A node and a manager can find the same problem.
            Set<List<?>> reported =
                    ofNodes.stream().map(Examination::problemKey).collect(Collectors.toSet());
            return Stream.concat(
                            ofNodes.stream(),
                            ofSwarm.get().stream()
                                    .filter(result -> !reported.contains(problemKey(result)))
                                    .filter(result -> wholeSwarm
                                            || result.isFailureOfCheck()
                                            || result.finding()
                                                    .node()
                                                    .filter(names::contains)
                                                    .isPresent()))
                    .sorted(ERRORS_FIRST)
                    .toList();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<?> problemKey(Result result) {
        return List.of(result.finding().node(), result.finding().problem());
    }

    private List<Result> checkNodes(List<Host> nodes) throws InterruptedException {
        Responses<Report> reports = hosts.send(nodes, hostChecks, new Request(Part.FINDINGS));
        Set<String> unused = hostChecks.unused();
        List<Result> results = new ArrayList<>();
        List<Host> responding = new ArrayList<>();
        for (Host host : nodes) {
            Report report = reports.values().get(host.id());
            if (report == null) {
                results.add(new Result("node", notChecked(host, reports.errors().get(host.id()))));
                continue;
            }
            responding.add(host);
            for (Result result : report.results()) {
                Finding finding = result.finding().on(host.name());
                results.add(new Result(result.check(), finding.errorOnlyIf(!unused.contains(result.check()))));
            }
        }
        results.addAll(checkClocks(responding));
        return results;
    }

    private static Finding notChecked(Host host, String error) {
        Optional<NodeInfo> node = host.info();
        if (node.filter(info -> !info.down() && info.featureLevel() == 0).isPresent()) {
            return Finding.warning(
                            "the node runs dockerd instead of skepd",
                            "The node was not checked.",
                            "Install Skep on the host.")
                    .on(host.name());
        }
        return Finding.error(
                        error,
                        "The node was not checked, and may not run its tasks.",
                        "On the host, run \"systemctl status skepd\", and read log/skepd.log in the state directory.")
                .on(host.name())
                .errorOnlyIf(node.filter(NodeInfo::drained).isEmpty());
    }

    /** A node's clock is wrong only if the node's time is outside the period of the query. */
    private List<Result> checkClocks(List<Host> nodes) throws InterruptedException {
        Instant sent = Instant.now();
        Map<String, Report> reports =
                hosts.send(nodes, hostChecks, new Request(Part.TIME)).values();
        Instant received = Instant.now();
        List<Result> results = new ArrayList<>();
        for (Host host : nodes) {
            if (!reports.containsKey(host.id())) {
                Finding finding = Finding.warning(
                        "the node did not report its time", "The clock was not checked.", "Run \"doctor\" again.");
                results.add(new Result("clock", finding.on(host.name())));
                continue;
            }
            Instant time = reports.get(host.id()).time();
            boolean behind = time.isBefore(sent);
            Duration offset = behind ? Duration.between(time, sent) : Duration.between(received, time);
            if (offset.compareTo(MAX_CLOCK_OFFSET) > 0) {
                Finding finding = Finding.warning(
                        "the clock is " + offset.toSeconds() + " s " + (behind ? "behind" : "ahead of")
                                + " the clock of this manager",
                        "Logs are out of order, and a large offset invalidates certificates.",
                        "Run \"timedatectl set-ntp true\" on both hosts.");
                results.add(new Result("clock", finding.on(host.name())));
            }
        }
        return results;
    }
}
