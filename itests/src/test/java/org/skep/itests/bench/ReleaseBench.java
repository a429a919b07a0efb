package org.skep.itests.bench;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.FaultySite;
import org.skep.itests.cluster.support.HostGitServer;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;
import org.skep.itests.peer.OrchestratorDriver;
import org.skep.itests.peer.Skep;

/** Measures the harm of a bad release, the false alarms for good releases, and the delay of a deploy from Git. */
public final class ReleaseBench extends MultiHostBench {
    private static final int RATE = 200;
    private static final Duration ROLLBACK_TARGET = Duration.ofSeconds(15);
    private static final String BAD_UPDATE = "canary: 1, canary-weight: 5, max-error-rate: 2, auto-promote: 1m";
    /** A larger share gives the comparison more requests, and so more chances for a false alarm. */
    private static final String GOOD_UPDATE = "canary: 1, canary-weight: 25, max-error-rate: 2, auto-promote: 2s";

    private static final String PROJECT = """
            ssh-keygen -q -t ed25519 -N '' -f deploy-key
            git init -q -b main site && cd site && echo first >index.html
            printf 'FROM busybox\\nCOPY index.html /w/\\nCMD ["httpd", "-f", "-h", "/w"]\\nSTOPSIGNAL SIGKILL\\n' >Dockerfile
            echo 'services: {web: {build: ., deploy: {update_config: {order: start-first}}, x-skep: {routes: ["git.test:80,tls=off"]}}}' >compose.yaml
            git add . && git commit -qm first && git push -q "$0" main
            """;

    private final VirtualHost manager = hosts.get(1);

    private ReleaseBench(OrchestratorDriver orchestrator, VirtualHosts hosts, boolean quick) {
        super(orchestrator, hosts, quick);
    }

    public static void main(String[] arguments) {
        run(ReleaseBench::new, 3, arguments);
    }

    @Override
    void measure() {
        hosts.all().stream().skip(1).forEach(host -> orchestrator.join(host, manager, false));
        if (orchestrator instanceof Skep) {
            measureBadReleases();
            measureGoodReleases();
            measureCommits();
        } else {
            measureSwarmMode();
        }
    }

    private void measureBadReleases() {
        deploy(FaultySite.stack(1, 0, BAD_UPDATE)).expectSuccess();
        hosts.all()
                .forEach(host ->
                        await(() -> get(host, FaultySite.NAME, FaultySite.PATH).equals("v1")));
        List<Double> failures = new ArrayList<>();
        List<Double> durations = new ArrayList<>();
        for (int round = 0; round < (quick ? 2 : 9); round++) {
            BackgroundProcess load = startLoad(80);
            long begin = System.nanoTime();
            String error = deploy(FaultySite.stack(2 + round, 100, BAD_UPDATE))
                    .expect(1)
                    .err();
            durations.add((System.nanoTime() - begin) / 1e9);
            failures.add((double) LoadReport.finish(load).failures().size());
            if (!error.contains("was rolled back")) {
                throw new IllegalStateException(error);
            }
        }
        recordResult("bad release, failed requests", "", median(failures));
        recordResult("  most", "", Collections.max(failures));
        recordResult("bad release, from the deploy until the rollback has ended", "s", median(durations));
        recordResult("  longest", "s", Collections.max(durations));
    }

    private void measureGoodReleases() {
        deploy(FaultySite.stack(100, 1, "")).expectSuccess();
        int releases = quick ? 3 : 50;
        int failed = 0;
        long begin = System.nanoTime();
        BackgroundProcess load = startLoad(80);
        for (int round = 1; round <= releases; round++) {
            Result result = deploy(FaultySite.stack(100 + round, 1, GOOD_UPDATE));
            if (result.status() != 0) {
                failed++;
                System.err.println(result.err());
            }
        }
        LoadReport report = LoadReport.finish(load);
        double requests = report.requests();
        recordResult(releases + " good releases, rolled back or failed", "", failed);
        recordResult("  requests per second", "", requests * 1e9 / (System.nanoTime() - begin));
        recordResult("  errors", "%", 100 * report.failures().size() / requests);
        orchestrator.removeStack(manager, "shop");
    }

    /** Compares each commit with a build of the same kind of change by the engine alone. */
    private void measureCommits() {
        try (HostGitServer git = HostGitServer.start(manager)) {
            shell(git, PROJECT);
            manager.skep("secret create key " + manager.home() + "/deploy-key").expectSuccess();
            manager.skep("stack deploy --git " + git.url() + " --git-secret key --git-host-key " + git.fingerprint()
                            + " site")
                    .expectSuccess();
            int rounds = quick ? 2 : 7;
            recordMedian(
                    "one-line change, docker build",
                    rounds,
                    round -> timeUntil(
                            () -> shell(git, "cd site && echo build" + round + " >index.html && docker build -q ."),
                            () -> true));
            recordMedian("one-line commit, from the push until it is live", rounds, round -> {
                await(() -> manager.skep("stack ls").out().contains("synced"));
                shell(
                        git,
                        "cd site && echo commit" + round
                                + " >index.html && git commit -qam next && git push -q $0 main");
                return timeUntil(
                        () -> manager.skep("stack sync --detach site").expectSuccess(),
                        () -> get(hosts.get(2), "git.test", "/").equals("commit" + round));
            });
        }
    }

    /** Swarm mode does not see the errors, so the measurement ends at the target time for Skep's rollback. */
    private void measureSwarmMode() {
        List<String> create = new ArrayList<>(List.of("create", "--detach", "--name", "web", "--replicas", "3"));
        create.addAll(orchestrator.serviceCreateFlags());
        create.addAll(List.of(
                "--publish", "8080:80", "--update-order", "start-first", "--update-failure-action", "rollback"));
        create.addAll(
                List.of("--stop-grace-period", "1s", "--env", "ERRORS=0", "busybox", "sh", "-c", FaultySite.SCRIPT));
        orchestrator.runServiceCommand(manager, create.toArray(String[]::new));
        await(() -> orchestrator.running(manager, "web").size() == 3);
        BackgroundProcess load = startLoad(8080);
        Instant begin = Instant.now();
        orchestrator.runServiceCommand(manager, "update", "--detach", "--env-add", "ERRORS=100", "web");
        pause(ROLLBACK_TARGET);
        recordResult("bad release, failed requests", "", LoadReport.finish(load).failuresSince(begin));
    }

    private BackgroundProcess startLoad(int port) {
        BackgroundProcess load = FaultySite.startLoad(hosts, hosts.all(), port, RATE);
        pause(Duration.ofSeconds(2));
        return load;
    }

    private Result deploy(String file) {
        return manager.skepd().shell().run("stack deploy --resolve-image never shop -", file, Duration.ofMinutes(3));
    }

    private void shell(HostGitServer git, String script) {
        List<String> command =
                new ArrayList<>(List.of("env", "-C", manager.home().toString()));
        command.addAll(git.clientVariables());
        command.addAll(List.of("sh", "-ec", script, git.url()));
        manager.run(new byte[0], Duration.ofMinutes(1), command).expectSuccess();
    }

    private String get(VirtualHost host, String name, String path) {
        return hosts.runExternally(
                        new byte[0],
                        "curl",
                        "-s",
                        "--noproxy",
                        "*",
                        "-m",
                        "5",
                        "-HHost: " + name,
                        "http://" + host.address() + path)
                .out()
                .strip();
    }
}
