package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Follows a bad release through the counts, the access log and the history, and then loses the leader. */
@Requires(HAPROXY)
abstract class RouteTrafficCases extends SharedSwarmCases {

    private static final String SITE = "shop.test";
    private static final String UI = "http://127.0.0.1:8023";

    RouteTrafficCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @Test
    void everyManagerShowsWhichSiteFailsAndKeepsItsHistory() {
        VirtualHost leader = swarm.leader();
        VirtualHost follower = swarm.followers().get(0);
        leader.skepd()
                .shell()
                .run("secret create users -", "ann:first", SwarmFixture.TIMEOUT)
                .expectSuccess();
        swarm.skep("service create --detach --name web --route " + SITE + ":80,tls=off" + " --route " + SITE
                + "/cgi-bin:80,auth=secret:users web:v1");
        hosts.all()
                .forEach(host -> eventually(
                        host + " serves the site", () -> status(host, "/").equals("200")));

        checksThePassword(follower);
        mergesTheLogs(follower);
        showsMaintenance(follower);

        swarm.skep("service update --detach --env-add PORT=81 web");
        eventually("route top names the failure", () -> {
            hosts.all().forEach(host -> status(host, "/"));
            // The errors during the start of the site may already count as a failure.
            return follower.skep("route logs --status 5xx -n 1").out().contains("no task accepted")
                    && !table(follower, "route top", "FailingSince", "Route")
                            .get(0)
                            .get(0)
                            .isEmpty();
        });
        assertThat(table(follower, "route top", "Route", "LastDeploy").get(0).toString())
                .matches("\\[shop.test, .* ago: web revision 2]");
        assertThat(table(follower, "route ls", "Requests", "Errors", "P95")
                        .get(0)
                        .toString())
                .matches("\\[[0-9.]+/s, [1-9][0-9.]*%, [0-9.]+m?s]");
        assertThat(follower.skep("route logs --status 5xx -n 1").expectSuccess())
                .contains("503", "(no task accepted the connection)");
        eventually(
                "the explanation names the failure",
                () -> follower.skep("service explain web").out().contains("requests are failing since"));

        survivesTheLossOfTheLeader(leader, follower);
    }

    private String status(VirtualHost node, String path, String... options) {
        List<String> command =
                new ArrayList<>(List.of("curl", "-s", "--noproxy", "*", "--max-time", "30", "--path-as-is"));
        command.addAll(List.of("-o/dev/null", "-w%{http_code}", "-HHost: " + SITE, "http://" + node.address() + path));
        command.addAll(List.of(options));
        return hosts.runExternally(new byte[0], command.toArray(String[]::new)).out();
    }

    private void checksThePassword(VirtualHost node) {
        assertThat(node.skep("secret rm users").expect(1).err()).contains("in use by route");
        node.skepd()
                .shell()
                .run(
                        "secret update users -",
                        "ann:hunter2\r\nbob:$apr1$jdKYCiPJ$wU6iuU61dz1pUUcMtrM6I1\r\n",
                        SwarmFixture.TIMEOUT)
                .expectSuccess();
        eventually(
                "the password works",
                () -> status(node, "/cgi-bin/who", "-uann:hunter2").equals("200"));
        assertThat(status(node, "/cgi-bin/who", "-ubob:hunter3")).isEqualTo("200");
        assertThat(status(node, "/cgi-bin/who")).isEqualTo("401");
        assertThat(status(node, "/x/../%63gi-bin/who")).isEqualTo("400");
    }

    private void mergesTheLogs(VirtualHost via) {
        for (VirtualHost host : hosts.all()) {
            assertThat(status(host, "/missing?key=hunter2")).isEqualTo("404");
            // The proxy may log a request after the client has received the response.
            eventually(
                    "the request to " + host + " is logged",
                    () -> via.skep("route logs --status 404 " + SITE)
                            .out()
                            .lines()
                            .anyMatch(line -> line.contains("Z " + host.name() + " ") && line.contains("/missing")));
        }
        List<String> lines = via.skep("route logs --since 5m --status 404 " + SITE).lines().stream()
                .filter(line -> line.contains("/missing"))
                .toList();
        assertThat(lines).hasSize(3);
        for (int i = 0; i < 3; i++) {
            assertThat(lines.get(i))
                    .matches("\\S+Z host" + (i + 1) + " [0-9.]+ GET shop.test /missing 404 [0-9]+ms web\\.1\\.\\w{12}");
        }
        String socket = via.state().resolve("docker.sock").toString();
        assertThat(via.run("curl", "-sS", "--unix-socket", socket, "http://skep/metrics")
                        .expectSuccess())
                .containsPattern(
                        "skep_route_task_responses_total\\{class=\"4xx\",route=\"shop.test\",task=\"\\w+\"} 1\n");
        assertThat(via.run("grep", "-rl", "hunter2", via.state().toString()).out())
                .isEmpty();
    }

    private void showsMaintenance(VirtualHost node) {
        swarm.skep("route maintenance " + SITE);
        eventually("the page is on", () -> status(node, "/").equals("503"));
        swarm.skep("route maintenance --off " + SITE);
        eventually("the page is off", () -> status(node, "/").equals("200"));
    }

    private void survivesTheLossOfTheLeader(VirtualHost leader, VirtualHost follower) {
        String token = leader.skep("ui").expectSuccess().strip().split("#")[1];
        String headers = leader.run(
                        "curl", "-sSi", "--noproxy", "*", "-HSkep-Page: 1", "--data-raw", token, UI + "/enter")
                .expectSuccess();
        Matcher cookie = Pattern.compile("skep-session=[\\w-]+").matcher(headers);
        assertThat(cookie.find()).as(headers).isTrue();
        eventually(
                "the history has all series of the service",
                () -> table(follower, "service top --history web", "Metric")
                        .toString()
                        .equals("[[cpu], [errors], [memory], [p95], [requests]]"));

        // Without the site, nothing but the stored history has its errors.
        swarm.skep("service update --detach --route-rm " + SITE + ":80,tls=off --route-rm " + SITE
                + "/cgi-bin:80,auth=secret:users web");
        leader.powerOff();
        follower.skepd().stop();
        follower.skepd().start();

        eventually(
                "the restarted manager has the errors",
                () -> table(follower, "service top --history web", "Metric", "Max").stream()
                        .anyMatch(row -> row.toString().matches("\\[errors, [1-9].*")));
        eventually(
                "the session works on the other manager",
                () -> follower.run(
                                "curl",
                                "-s",
                                "--noproxy",
                                "*",
                                "-b",
                                cookie.group(),
                                UI + "/panels?page=service&subject=web")
                        .out()
                        .contains("Revision 2"));
    }
}
