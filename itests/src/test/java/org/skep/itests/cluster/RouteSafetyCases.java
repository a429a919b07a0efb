package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TaskContainer;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** A routed task finishes its requests before it stops, and other tasks reach only its routed port. */
@Requires(HAPROXY)
abstract class RouteSafetyCases extends SharedSwarmCases {

    private static final String SLOW_PAGE = """
            cat >/www/cgi-bin/slow <<EOF
            #!/bin/sh
            touch /tmp/requested
            until [ -e /tmp/respond ]; do sleep 0.1; done
            echo; echo finished
            EOF
            chmod +x /www/cgi-bin/slow
            """;

    RouteSafetyCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @BeforeAll
    void createSite() {
        swarm.skep("service create --detach --name site --stop-signal KILL --constraint node.hostname==host2"
                + " --request-grace-period 10m --update-monitor 100ms --route safe.test:80,tls=off web:v1");
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @Test
    void oldTaskFinishesItsOpenRequest() {
        eventually("the route responds", () -> request("/").status() == 0);
        TaskContainer old = TaskContainer.of(swarm, "site.1");
        String id = old.name().substring("site.1.".length());
        old.run("sh", "-c", SLOW_PAGE).expectSuccess();
        CompletableFuture<Result> slow = CompletableFuture.supplyAsync(() -> request("/cgi-bin/slow"));
        eventually(
                "the request has arrived", () -> old.run("ls", "/tmp/requested").status() == 0);

        swarm.skep("service update --detach --image web:v2 site");

        eventually("the task waits", () -> swarm.skep("task inspect " + id).contains("finishing open requests"));
        // The signal may end this command as soon as the response is complete.
        old.run("touch", "/tmp/respond");
        assertThat(slow.join().expectSuccess()).isEqualTo("finished\n");
        eventually("the new task responds", () -> request("/").out().startsWith("web v2"));
    }

    @Test
    void ingressNetworkPassesOnlyTheRoutedPort() {
        swarm.skep("service create --detach --name stranger --mode global --stop-signal KILL --publish 8099:80 web:v1");
        TaskContainer site = TaskContainer.of(swarm, "site.1");
        site.run("sh", "-c", "httpd -p 81 -h /www </dev/null >/dev/null 2>&1").expectSuccess();
        eventually("the private port is open", () -> get(site, "127.0.0.1:81").status() == 0);
        String address = site.run("sh", "-c", "ip -o -4 addr show scope global | awk -F'[ /]+' '{print $4}'")
                .expectSuccess()
                .strip();

        for (VirtualHost host : List.of(hosts.get(1), hosts.get(2))) {
            TaskContainer stranger = TaskContainer.on(swarm, "stranger", host);
            eventually(
                    "the routed port is open for " + host,
                    () -> get(stranger, address + ":80").status() == 0);
            assertThat(get(stranger, address + ":81").err()).as("from " + host).contains("timed out");
        }
    }

    private static Result get(TaskContainer from, String address) {
        return from.run(
                "sh",
                "-c",
                "timeout 2 wget -qO- http://$0/ || { [ $? != 1 ] && echo timed out >&2; exit 1; }",
                address);
    }

    private Result request(String path) {
        return hosts.runExternally(
                new byte[0],
                "curl",
                "-sSf",
                "--noproxy",
                "*",
                "--max-time",
                "50",
                "-HHost: safe.test",
                "http://" + hosts.get(1).address() + path);
    }
}
