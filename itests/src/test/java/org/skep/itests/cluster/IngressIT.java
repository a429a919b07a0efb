package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.PEBBLE;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.PebbleServer;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests HTTP routes with HAProxy, containers on two hosts, and a certificate from Pebble. */
@Requires({HAPROXY, PEBBLE, OPENSSL})
class IngressIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static final String SITE = "shop.test";
    private static final String DASHBOARD = "ui.test";

    private VirtualHost manager;
    private VirtualHost worker;
    private SwarmFixture swarm;
    private Path pebbleRoot;

    @Test
    void everyNodeServesASiteThroughChangesAndRestarts() throws IOException {
        manager = hosts.get(1);
        worker = hosts.get(2);
        // The name resolves to the worker, so a node other than the leader answers the challenge.
        String entry = worker.address() + " " + SITE + "\n";
        Files.writeString(manager.home().resolve("hosts"), entry, StandardOpenOption.APPEND);
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        swarm = SwarmFixture.of(List.of(manager), List.of(worker));

        try (PebbleServer pebble = new PebbleServer(manager)) {
            pebbleRoot = pebble.saveRoot();
            createSecret("acme-ca", pebble.serverCertificate());
            swarm.skep("plugin set ingress acme-ca-secret=acme-ca acme-directory=" + pebble.directory());
            swarm.skep("service create --detach --name web --replicas 2 --route " + SITE + ":80,tls=acme"
                    + " --health-cmd 'wget -qO- 127.0.0.1' --health-interval 500ms --health-retries 60 web:v1");
            awaitBothTasks("v1");
            assertThat(table(manager, "route ls", "Route", "Status")).containsExactly(List.of(SITE, "Ready"));

            rejectsConflicts();
            reportsAWrongTargetPort();
            losesNoRequest();
            servesTheDashboard();
            survivesTheLossOfAHost();
        }

        swarm.skep("service rm web");
        swarm.skep("plugin set ingress --reset dashboard");
        eventually("HAProxy has ended", () -> proxyProcesses(manager).isEmpty());
        assertThat(manager.skepd().log()).doesNotContain("PRIVATE KEY");
    }

    private void createSecret(String name, String content) {
        manager.skepd()
                .shell()
                .run("secret create " + name + " -", content, SwarmFixture.TIMEOUT)
                .expectSuccess();
    }

    private void rejectsConflicts() {
        Result taken = manager.skep("service create --detach --name other --route " + SITE + ":81 web:v1");
        assertThat(taken.err()).contains("route shop.test is already in use by service web");
        Result published = manager.skep("service create --detach --name other --publish 443:80 web:v1");
        assertThat(published.err()).contains("port 443 is already in use by HTTP routes");
    }

    private void reportsAWrongTargetPort() {
        swarm.skep("service create --detach --name closed --route closed.test:81,tls=off web:v1");
        List<String> expected = List.of("closed.test", "No task accepts connections on port 81");
        eventually(
                "route ls names the port",
                () -> table(manager, "route ls", "Route", "Status").contains(expected));
        swarm.skep("service rm closed");
    }

    private void losesNoRequest() {
        List<String> proxy = proxyProcesses(worker);
        AtomicBoolean stop = new AtomicBoolean();
        CompletableFuture<List<String>> statuses = CompletableFuture.supplyAsync(() -> requestUntil(stop));
        try {
            hosts.all()
                    .forEach(host ->
                            host.skep("bundle stop org.skep.plugin.host").expectSuccess());
            swarm.skep("service update --detach --image web:v2 --update-order start-first --update-parallelism 2"
                    + " --update-monitor 100ms web");
            awaitBothTasks("v2");
            hosts.all()
                    .forEach(host ->
                            host.skep("bundle start org.skep.plugin.host").expectSuccess());
            swarm.skep("service update --detach --route-add www.shop.test,redirect=shop.test web");

            String first = presentedCertificate();
            swarm.skep("certificate renew " + SITE);
            eventually(
                    "the certificate is renewed", () -> !presentedCertificate().equals(first));

            upgrade();
            // The new route shows that the restarted daemon controls the proxy again.
            swarm.skep("service update --detach --route-add plain.test:80,tls=off web");
            eventually(
                    "the new route works",
                    () -> curl(worker, "plain.test", "http://plain.test/").out().startsWith("web v2"));
        } finally {
            stop.set(true);
        }
        assertThat(statuses.join()).containsOnly("200");
        assertThat(proxyProcesses(worker)).hasSize(1).isEqualTo(proxy);
    }

    /** Restarts each daemon. */
    private void upgrade() {
        swarm.startUpgrade(Distribution.unpack().archive("0.99.0", manager.home()));
        SwarmFixture.awaitValue(
                "both hosts are upgraded",
                Duration.ofMinutes(5),
                () -> Optional.of(table(manager, "swarm upgrade", "State", "Version"))
                        .filter(rows -> rows.stream().allMatch(List.of("Done", "0.99.0")::equals)));
        swarm.awaitHealthy();
    }

    private void servesTheDashboard() throws IOException {
        swarm.skep("plugin set ingress dashboard=" + DASHBOARD);
        String pem = SwarmFixture.awaitValue("the internal CA", () -> Optional.of(swarm.skep("certificate ca")))
                .orElseThrow();
        Path root = Files.writeString(manager.home().resolve("internal-ca.pem"), pem);
        String url = "https://" + DASHBOARD;
        eventually("skep ui prints the route", () -> swarm.skep("ui").startsWith(url + "/#"));
        eventually(
                "the dashboard requires a session",
                () -> status(root, url + "/me").equals("401"));

        String token = swarm.skep("ui").strip().split("#")[1];
        assertThat(status(root, url + "/me", "-H", "Origin: https://other.test"))
                .isEqualTo("403");
        assertThat(status(root, url + "/enter", "-d", token, "-H", "Skep-Page: 1", "-H", "Origin: " + url))
                .isEqualTo("204");
    }

    private void survivesTheLossOfAHost() {
        assertThat(worker.skepd().log()).doesNotContain("PRIVATE KEY");
        worker.powerOff();
        Instant lost = Instant.now();
        String root = pebbleRoot.toString();
        String url = "https://" + SITE + "/?[1-10]";
        eventually("the manager uses only reachable tasks", () -> {
            // A request on an open connection to the lost host receives no response.
            Result result = curl(manager, SITE, "--cacert", root, "--max-time", "2", "--fail", "--fail-early", url);
            return result.status() == 0;
        });
        System.out.printf(
                "all requests succeeded %d ms after the loss of a host%n",
                Duration.between(lost, Instant.now()).toMillis());
    }

    private static String status(Path root, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--cacert", root.toString(), "-o/dev/null", "-w%{http_code}"));
        all.addAll(List.of(arguments));
        return curl(hosts.get(1), DASHBOARD, all.toArray(String[]::new)).out();
    }

    private void awaitBothTasks(String version) {
        for (VirtualHost host : hosts.all()) {
            eventually(host + " routes to two tasks of " + version, () -> {
                // The first request is redirected to HTTPS.
                String url = "http://" + SITE + "/?[1-4]";
                List<String> pages = curl(host, SITE, "--cacert", pebbleRoot.toString(), "-Lw%{scheme}\\n", url)
                        .lines();
                assertThat(pages).filteredOn("HTTPS"::equalsIgnoreCase).hasSize(4);
                assertThat(Set.copyOf(pages))
                        .hasSize(3)
                        .filteredOn(page -> page.startsWith("web " + version))
                        .hasSize(2);
                return true;
            });
        }
    }

    /** Returns the status of each request. Several requests share a connection. */
    private List<String> requestUntil(AtomicBoolean stop) {
        String root = pebbleRoot.toString();
        String url = "https://" + SITE + "/?[1-10]";
        List<String> statuses = new ArrayList<>();
        while (!stop.get()) {
            for (VirtualHost host : hosts.all()) {
                Result result =
                        curl(host, SITE, "--cacert", root, "--rate", "40/s", "-o/dev/null", "-w%{http_code}\\n", url);
                statuses.addAll(result.status() == 0 ? result.lines() : List.of(host + ": " + result.err()));
            }
        }
        return statuses;
    }

    /** Runs curl outside the swarm, with the host name resolved to one node. */
    private static Result curl(VirtualHost node, String name, String... arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", "--max-time", "30"));
        for (int port : List.of(80, 443)) {
            command.addAll(List.of("--resolve", name + ":" + port + ":" + node.address()));
        }
        command.addAll(List.of(arguments));
        return hosts.runExternally(new byte[0], command.toArray(String[]::new));
    }

    private String presentedCertificate() {
        String address = worker.address() + ":443";
        String[] command = {"openssl", "s_client", "-connect", address, "-servername", SITE};
        String output = hosts.runExternally(new byte[0], command).out();
        return output.substring(output.indexOf("BEGIN CERTIFICATE"), output.indexOf("END CERTIFICATE"));
    }

    private static List<String> proxyProcesses(VirtualHost host) {
        return host.run("pgrep", "-x", "haproxy").lines();
    }
}
