package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.StalledClients;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Fills managers that have a small heap. A daemon exits if its heap is exhausted, so too low an estimate fails. */
@LongTest
class CapacityIT {

    private static final int SMALL_HEAP = 128;

    /** On a busy machine, three managers with almost full heaps need minutes to change all tasks. */
    private static final Duration BULK_TIMEOUT = Duration.ofMinutes(5);

    private static final String DOES_NOT_FIT = "does not fit in the managers' memory";

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3);

    @AfterEach
    void leaveSwarm() {
        for (VirtualHost host : hosts.all()) {
            if (host.skepd().isRunning()) {
                host.skep("swarm leave --force");
                host.skepd().stop();
            }
        }
    }

    /** The tasks stay pending, because this machine could not run them. */
    private static String create(String name, int replicas) {
        return "service create --detach --name %s --replicas %d --update-parallelism 0".formatted(name, replicas)
                + " --constraint node.labels.absent==true busybox sleep 1000";
    }

    private static String metrics(VirtualHost host) {
        String socket = host.state().resolve("docker.sock").toString();
        return host.run("curl", "-sS", "--unix-socket", socket, "http://skep/metrics")
                .expectSuccess();
    }

    private static void awaitPendingTasks(VirtualHost host, int count) {
        awaitTasks(host, "pending", count);
    }

    private static void awaitTasks(VirtualHost host, String state, int count) {
        SwarmFixture.awaitValue(count + " tasks are " + state + " on " + host, BULK_TIMEOUT, () -> {
            assertThat(metrics(host)).contains("skep_tasks{state=\"" + state + "\"} " + count + "\n");
            return Optional.of(true);
        });
    }

    @Test
    void fullManagersRefuseGrowthAndSurviveFailoverAndStalledClients() {
        VirtualHost first = hosts.get(1);
        VirtualHost third = hosts.get(3);
        hosts.all().forEach(host -> host.skepd().setHeap(SMALL_HEAP));
        third.skepd().setHeap(112).launch();
        SwarmFixture swarm = SwarmFixture.of(List.of(first, hosts.get(2)), List.of());
        assertThat(first.skep(create("typo", 100_000)).expect(1).err()).contains(DOES_NOT_FIT);
        swarm.skep("swarm update --task-history-limit 0");
        swarm.skep(create("web", 13200));
        assertThat(first.skep("service scale --detach web=15000").expect(1).err())
                .contains(DOES_NOT_FIT);

        third.skepd().awaitReady();
        String join = "swarm join --token %s %s:2377".formatted(swarm.token("manager"), first.address());
        assertThat(third.skep(join).expect(1).err()).contains("too little memory to be a manager");
        third.skepd().stop();
        third.skepd().setHeap(SMALL_HEAP).start();
        swarm.joinManager(third);
        eventually(
                "the third manager votes",
                () -> SwarmFixture.managerStatus(first, third).equals("Reachable"));

        // An update keeps the replaced tasks, which doubles their number.
        awaitPendingTasks(third, 13200);
        swarm.skep("service update --detach --force web");
        awaitTasks(third, "shutdown", 13200);

        VirtualHost leader = swarm.leader();
        leader.skepd().kill();
        eventually(
                "the new leader refuses growth",
                () -> swarm.anyManager().skep(create("more", 2000)).err().contains(DOES_NOT_FIT));
        leader.skepd().start();
        hosts.all().forEach(host -> awaitPendingTasks(host, 13200));
        assertThat(swarm.skep("info")).containsPattern("Used: .* \\(9\\d%\\)");

        swarm.skep("service rm web");
        swarm.skep(create("more", 2000));
        hosts.all().forEach(host -> awaitPendingTasks(host, 2000));

        assertLeaderSurvivesStalledClients(swarm, "more");
    }

    /** @param service has 2,000 tasks, so that the task lists of all clients together exceed the heap */
    private static void assertLeaderSurvivesStalledClients(SwarmFixture swarm, String service) {
        swarm.skep("service create --detach --name counter busybox sh -c 'seq 100000; sleep 1000'");
        swarm.awaitRunning("counter", 1);
        VirtualHost leader = swarm.leader();
        Path socket = leader.state().resolve("docker.sock");
        String tasks = "/tasks?filters=" + filter("service", service);

        try (StalledClients clients = new StalledClients(socket)) {
            assertThat(clients.request(10, "/services/counter/logs?stdout=1&follow=1"))
                    .containsOnly(200);
            assertThat(clients.request(20, "/events?since=1&filters=" + filter("type", "task")))
                    .containsOnly(200);
            assertThat(clients.request(100, tasks)).containsOnly(200, 503);

            assertThat(leader.skep("service ls").expectSuccess()).contains(service, "counter");
            assertThat(leader.skep("service logs --raw --tail 1 counter").expectSuccess())
                    .containsPattern("\\d");
            leader.skep("service scale --detach " + service + "=2001").expectSuccess();
            awaitPendingTasks(leader, 2001);
        }

        eventually("the clients have released their memory", () -> {
            try (StalledClients client = new StalledClients(socket)) {
                return client.request(1, tasks).equals(List.of(200));
            }
        });
    }

    private static String filter(String key, String value) {
        return URLEncoder.encode("{\"%s\":[\"%s\"]}".formatted(key, value), StandardCharsets.UTF_8);
    }

    @Test
    void managerWithOversizedStateStartsAndShrinks() {
        VirtualHost host = hosts.get(1);
        host.skepd().setHeap(2048);
        SwarmFixture swarm = SwarmFixture.of(List.of(host), List.of());
        swarm.skep(create("one", 17_000));
        swarm.skep(create("two", 17_000));
        awaitPendingTasks(host, 34_000);
        host.skepd().stop();

        host.skepd().setHeap(96).start();
        eventually("the scheduler is paused", () -> host.skepd().log().contains("The scheduler is paused"));
        assertThat(host.skep(create("three", 1)).expect(1).err()).contains(DOES_NOT_FIT);
        swarm.skep("service rm one");
        swarm.skep("service scale --detach two=10");

        eventually("the scheduler resumes", () -> host.skepd().log().contains("The scheduler resumes"));
        awaitPendingTasks(host, 10);
        swarm.skep("service create --update-monitor 100ms --name web busybox sleep 1000");
    }
}
