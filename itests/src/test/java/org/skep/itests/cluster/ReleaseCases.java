package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.FaultySite;
import org.skep.itests.cluster.support.StreamingCommand;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.WebhookReceiver;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Releases a stack with canaries on three managers, under load. */
@Requires(HAPROXY)
abstract class ReleaseCases extends SharedSwarmCases {
    private static final String CANARY = "canary: 1, canary-weight: 20, max-error-rate: 5";
    private static final String ADDED_SERVICE = "  added: {image: busybox, command: sleep 1d, stop_grace_period: 1s}\n";

    private VirtualHost client;

    ReleaseCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @Test
    void promotesGoodReleasesAndRollsBackBadReleases() throws IOException, InterruptedException {
        client = swarm.followers().get(0);
        deploy("", FaultySite.stack(1, 0, CANARY)).expectSuccess();
        awaitVersions("v1");
        underLoad(this::rollsBackBadRelease);
        rollsBackAfterFailedPreStartStep();
        underLoad(this::promotesOnRequest);
        announcesBlueGreenRelease();
        keepsPasswordsWhileACanaryWaitsAndAfterItsAbort();
        holdsThePromotionUntilTheCanaryListens();
        rollsBackAfterLossOfLeader();
    }

    private void underLoad(Runnable steps) {
        BackgroundProcess load = FaultySite.startLoad(hosts, List.of(client), 80, 40);
        try {
            steps.run();
        } finally {
            load.finish();
        }
    }

    private void rollsBackBadRelease() {
        Set<String> tasks = swarm.awaitRunning("shop_web", 3);
        String error = deploy("", FaultySite.stack(2, 100, CANARY) + ADDED_SERVICE)
                .expect(1)
                .err();
        assertThat(error)
                .containsPattern(
                        "stack shop was rolled back: shop_web: update paused because the new tasks failed 100.0% of"
                                + " \\d+ requests, and the old tasks 0.0% of \\d+; most errors at /cgi-bin/cart");
        assertThat(swarm.awaitRunning("shop_web", 3)).isEqualTo(tasks);
        assertThat(table(client, "service ls", "Name")).containsExactly(List.of("shop_web"));
        assertThat(results()).containsExactly("Succeeded", "Rolled back", "Succeeded");
        eventually(
                "an alert names the cause",
                () -> client.skep("alert ls --no-trunc")
                        .out()
                        .contains("Release 2 of stack shop (by local) was rolled back: shop_web"));
    }

    private void rollsBackAfterFailedPreStartStep() {
        Set<String> tasks = swarm.awaitRunning("shop_web", 3);
        String file = FaultySite.stack(2, 0, CANARY) + "    pre_start: [{command: 'false'}]\n" + ADDED_SERVICE;
        assertThat(deploy("", file).expect(1).err())
                .contains("stack shop was rolled back: shop_web: update paused because pre-start step 1 failed");
        assertThat(swarm.awaitRunning("shop_web", 3)).isEqualTo(tasks);
        assertThat(table(client, "service ls", "Name")).containsExactly(List.of("shop_web"));
    }

    private void promotesOnRequest() {
        Result deployed = deploy("", FaultySite.stack(3, 0, CANARY));
        assertThat(deployed.expectSuccess()).contains("stack promote shop");
        assertThat(deployed.err()).contains("1 canary is running, waiting for promotion");
        awaitVersions("v1", "v3");
        assertThat(results()).startsWith("In progress");
        assertThat(client.skep("stack promote shop").expectSuccess()).contains("Promoting service shop_web");
        assertThat(results()).startsWith("Succeeded");
        awaitVersions("v3");
        assertThat(client.skep("service promote shop_web").expect(1).err()).contains("the service has no canaries");
    }

    private void announcesBlueGreenRelease() throws InterruptedException {
        try (WebhookReceiver receiver = new WebhookReceiver(hosts, 204)) {
            swarm.skep("notifier create team --type webhook --releases --url " + WebhookReceiver.URL);
            deploy("", FaultySite.stack(4, 0, "canary: 3, canary-weight: 0")).expectSuccess();
            Set<String> tasks = swarm.awaitRunning("shop_web", 6);
            awaitVersions("v3");
            client.skep("stack promote shop").expectSuccess();
            awaitVersions("v4");
            assertThat(swarm.awaitRunning("shop_web", 3)).isSubsetOf(tasks);
            receiver.await("Release 7 of stack shop (by local) succeeded");
        }
    }

    private void keepsPasswordsWhileACanaryWaitsAndAfterItsAbort() {
        Set<String> tasks = swarm.awaitRunning("shop_web", 3);
        String protect = "service update -d shop_web --route-add " + FaultySite.NAME + "/%s:80,auth=secret:admins";
        assertThat(client.skep(protect.formatted("before")).expect(1).err()).contains("no such secret: admins");
        client.skepd()
                .shell()
                .run("secret create admins -", "ann:password", Duration.ofMinutes(1))
                .expectSuccess();
        client.skep(protect.formatted("before")).expectSuccess();

        deploy("", FaultySite.stack(5, 0, "canary: 1, canary-weight: 0")).expectSuccess();
        assertThat(client.skep("secret rm admins").expect(1).err()).contains("in use by route");
        client.skep(protect.formatted("during")).expectSuccess();
        client.skep("service update -d shop_web --route-add added.test:80,tls=off")
                .expectSuccess();
        awaitProtected();

        client.skep("stack rollback shop").expectSuccess();
        assertThat(swarm.awaitRunning("shop_web", 3)).isEqualTo(tasks);
        awaitProtected();
    }

    private void holdsThePromotionUntilTheCanaryListens() throws IOException {
        swarm.skep(
                "service create -d --name late --no-resolve-image --stop-signal KILL --update-monitor 100ms --update-canary 1"
                        + " --update-auto-promote 0s --route late.test/app:80,tls=off,strip-prefix=true busybox sh -c"
                        + " 'mkdir -p /w/admin; echo page >/w/admin/page; until [ -e ${FILE:-/} ]; do sleep 0.2; done; exec httpd -f -h /w'");
        Set<String> old = swarm.awaitRunning("late", 1);
        swarm.skep(
                "service update -d --env-add FILE=/listen --route-add late.test/app/admin:80,auth=secret:admins late");
        String canary = swarm.awaitRunning("late", 2).stream()
                .filter(task -> !old.contains(task))
                .findFirst()
                .orElseThrow();
        eventually(
                "the explanation names the port",
                () -> swarm.skep("service explain late").contains("waiting for the canaries to respond on port 80"));
        eventually(
                "the new path has a password, and the old route's prefix",
                () -> get("late.test", "/app/admin/page", "ann:wrong").contains("password is required")
                        && get("late.test", "/app/admin/page", "ann:password").equals("page"));

        assertThat(swarm.runningTasks("late")).containsAll(old);
        try (StreamingCommand promote = new StreamingCommand(client, "service promote late")) {
            eventually(
                    "the command reports the wait",
                    () -> promote.errorLines().stream()
                            .anyMatch(line -> line.contains("waiting for the canaries to respond on port 80")));
            swarm.skep("task exec " + canary.substring(0, canary.indexOf('@')) + " touch /listen");
            assertThat(promote.awaitExit()).as("%s", promote.errorLines()).isZero();
        }
        assertThat(swarm.awaitRunning("late", 1)).containsExactly(canary);
        swarm.skep("service rm late");
    }

    private String get(String host, String path, String login) {
        return hosts.runExternally(
                        new byte[0],
                        "curl",
                        "-s",
                        "--noproxy",
                        "*",
                        "-m",
                        "10",
                        "-u",
                        login,
                        "-HHost: " + host,
                        "http://" + client.address() + path)
                .out()
                .strip();
    }

    private void awaitProtected() {
        eventually(
                "the added host name has the old tasks' password",
                () -> get("added.test", "/before", "ann:wrong").contains("password is required"));
        String url = "http://" + client.address() + "/{before,during}";
        eventually(
                "both paths require a password",
                () -> hosts.runExternally(
                                        new byte[0],
                                        "curl",
                                        "-sI",
                                        "--noproxy",
                                        "*",
                                        "-m",
                                        "10",
                                        "-HHost: " + FaultySite.NAME,
                                        url)
                                .out()
                                .lines()
                                .filter(line -> line.startsWith("HTTP/1.1 401"))
                                .count()
                        == 2);
    }

    /** No client waits, and the canary gets no requests until the leader has failed. */
    private void rollsBackAfterLossOfLeader() {
        deploy("--detach", FaultySite.stack(5, 100, "canary: 1, canary-weight: 0, max-error-rate: 5, auto-promote: 1h"))
                .expectSuccess();
        swarm.awaitRunning("shop_web", 4);
        VirtualHost leader = swarm.leader();
        client = hosts.all().stream().filter(host -> host != leader).findFirst().orElseThrow();
        leader.powerOff();
        swarm.awaitRunning("shop_web", 4, leader);
        awaitVersions("v4");
        client.skep("service update --detach --update-canary-weight 20 shop_web")
                .expectSuccess();
        underLoad(() -> eventually(
                "the stack is rolled back", () -> results().subList(0, 2).equals(List.of("Succeeded", "Rolled back"))));
        swarm.awaitRunning("shop_web", 3, leader);
        awaitVersions("v4");
    }

    private Result deploy(String options, String file) {
        return client.skepd()
                .shell()
                .run("stack deploy --resolve-image never " + options + " shop -", file, Duration.ofMinutes(3));
    }

    private List<String> results() {
        return table(client, "stack history shop", "Result").stream()
                .map(row -> row.get(0).split(":")[0])
                .toList();
    }

    private void awaitVersions(String... versions) {
        String url = "http://" + client.address() + FaultySite.PATH + "?[1-30]";
        eventually("the site runs " + List.of(versions), () -> {
            String out = hosts.runExternally(
                            new byte[0], "curl", "-s", "--noproxy", "*", "-m", "10", "-HHost: " + FaultySite.NAME, url)
                    .out();
            assertThat(out.lines()).hasSize(30).containsOnly(versions);
            return true;
        });
    }
}
