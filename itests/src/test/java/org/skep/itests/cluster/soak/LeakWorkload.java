package org.skep.itests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.skep.itests.FaultyPlugin;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;

/** The operations of {@link LeakSoak}. A cycle leaves nothing behind, except histories of a limited length. */
final class LeakWorkload {

    /** Fills the history of the job's runs and of the secret's versions, which is five each. */
    static final int WARM_UP_CYCLES = 6;

    private static final int REVISIONS = 20;

    /** A manager keeps this many task events, and this many other events. */
    private static final int EVENTS = 1000;

    /** If the store did not reuse the space of old versions, the cycles of an hour would exceed the retention. */
    private static final int BALLAST_BYTES = 200_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String DOCKERFILE = """
            FROM busybox
            COPY version /w/
            CMD ["sh", "-c", "echo started; exec httpd -f -h /w"]
            STOPSIGNAL SIGKILL
            """;

    /** Services are global or stay on one node, so that the measures of a host do not depend on the scheduler. */
    private static final String SITE = """
            services:
              web:
                build: .
                healthcheck: {test: "wget -qO- 127.0.0.1/version", interval: 10s, start_period: 1m, start_interval: 500ms}
                deploy: {mode: global, update_config: {order: start-first, parallelism: 0, monitor: 100ms}}
                x-skep: {routes: ["site.test:80,tls=off"]}
              report:
                image: busybox
                command: echo done
                deploy: {mode: replicated-job, placement: {constraints: [node.hostname==host3]}}
                x-skep: {schedule: {cron: "0 0 29 2 *"}}
              db:
                image: busybox
                command: sh -c 'while date >/data/time; do sleep 5; done'
                stop_signal: SIGKILL
                volumes: ["data:/data"]
                deploy: {placement: {constraints: [node.hostname==host2]}, update_config: {monitor: 100ms}}
            volumes: {data: {}}
            """;

    /** Has a new port, host name and volume in each cycle. The only route that strips a prefix makes the proxies reload. */
    private static final String PREVIEW = """
            services:
              web:
                image: busybox
                command: sh -c 'echo started; exec httpd -f'
                stop_signal: SIGKILL
                ports: ["%d:80"]
                secrets: [token]
                volumes: [/cache]
                deploy: {mode: global, update_config: {monitor: 100ms}}
                x-skep: {routes: ["preview%d.test/app:80,tls=off,strip-prefix=true"]}
            secrets: {token: {external: true}}
            """;

    private final SwarmFixture swarm;
    private final Path project;
    private final FaultyPlugin plugin;
    private int version;

    LeakWorkload(SwarmFixture swarm, Path project) {
        this.swarm = swarm;
        this.project = project;
        this.plugin = new FaultyPlugin(project.getParent());
    }

    /** Creates the objects, and fills the histories that are too long to fill with cycles. */
    void prepare(Path backups) throws IOException {
        swarm.skep("swarm update --task-history-limit 2 --snapshot-interval 100");
        swarm.createSecret("password", "password of the backups");
        swarm.createSecret("token", "first");
        swarm.skep("backup-target create offsite --password-secret password --repository " + backups);
        swarm.skep("plugin install --name faulty " + plugin.jar(version, "none"));
        Files.writeString(project.resolve("Dockerfile"), DOCKERFILE);
        Files.writeString(project.resolve("compose.yaml"), SITE);
        swarm.skep("echo first | config create ballast -");
        fillEvents();
        while (version < REVISIONS - WARM_UP_CYCLES + 1) {
            buildAndDeploy(nextHost());
        }
    }

    /** Returns the site's URL on each host, in the form that {@code HttpLoadClient} expects. */
    List<String> urls() {
        return swarm.managers().stream()
                .map(host -> "http://site.test@" + host.address() + ":80/version")
                .toList();
    }

    private void fillEvents() {
        run(swarm.leader(), "source -", "echo x | config create filler -; config rm filler\n".repeat(EVENTS / 2));
        swarm.skep(
                "service create -d --name filler --constraint node.hostname==none --replicas " + EVENTS + " busybox");
        eventually("the history of events is full", () -> {
            assertThat(swarm.skep("events --since 1h --until 0s").lines().count())
                    .isGreaterThanOrEqualTo(2 * EVENTS);
            return true;
        });
        swarm.skep("service rm filler");
    }

    void runCycle() throws IOException {
        VirtualHost host = nextHost();
        buildAndDeploy(host);
        deployAndRemovePreview(host);
        run(host, "config update ballast -", version + "x".repeat(BALLAST_BYTES));
        run(host, "service run --wait site_report", "");
        run(host, "plugin update faulty " + plugin.jar(version, "none"), "");
        run(host, "image prune --all --force", "");
        run(host, "swarm backup --target offsite --keep-last 2", "");
        swarm.managers().forEach(LeakWorkload::logIn);
    }

    /** Starts the next version, and returns the host that runs its commands. */
    private VirtualHost nextHost() {
        return swarm.managers().get(++version % swarm.managers().size());
    }

    private void buildAndDeploy(VirtualHost host) throws IOException {
        Files.writeString(project.resolve("version"), "version " + version);
        run(host, "stack deploy --build --resolve-image never site -c " + project.resolve("compose.yaml"), "");
    }

    private void deployAndRemovePreview(VirtualHost host) {
        run(host, "secret update token -", "token " + version);
        run(host, "stack deploy --resolve-image never preview -", PREVIEW.formatted(10_000 + version, version));
        run(host, "service logs preview_web", "");
        run(host, "stack rm preview", "");
        eventually(
                "the preview is removed",
                () -> swarm.managers().stream()
                        .allMatch(manager -> manager.engine()
                                .docker("ps", "-aq", "--filter", "name=preview_web")
                                .expectSuccess()
                                .isEmpty()));
    }

    /** Opens a new connection with a terminal. The other commands share one connection. */
    private static void logIn(VirtualHost host) {
        List<String> ssh = new ArrayList<>(host.skepd().shell().sshCommand(""));
        ssh.removeLast();
        ssh.addAll(1, List.of("-tt", "-o", "ControlPath=none"));
        assertThat(host.run("service ls\nexit\n".getBytes(StandardCharsets.UTF_8), TIMEOUT, ssh)
                        .expectSuccess())
                .contains("site_web");
    }

    /** Suspends the leader until the other managers have elected a new leader. A restart would hide leaks. */
    void changeLeader() {
        VirtualHost leader = swarm.leader();
        VirtualHost follower = swarm.followers().get(0);
        leader.skepd().freeze();
        try {
            eventually(
                    "another manager is the leader",
                    () -> SwarmFixture.leader(follower)
                            .filter(name -> !name.equals(leader.name()))
                            .isPresent());
        } finally {
            leader.skepd().thaw();
        }
        swarm.awaitHealthy();
    }

    private static void run(VirtualHost host, String command, String input) {
        host.skepd().shell().run(command, input, TIMEOUT).expectSuccess();
    }
}
