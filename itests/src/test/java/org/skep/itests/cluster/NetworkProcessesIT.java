package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests published ports of a service whose tasks are containers on some hosts and processes on others. */
@LongTest
class NetworkProcessesIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.get(1).skepd().options("--runtime", "docker");
        hosts.get(2).skepd().options("--runtime", "process");
        swarm = SwarmFixture.of(List.of(hosts.get(1)), List.of(hosts.get(2)));
        // A node with the process runtime cannot encrypt.
        swarm.skep("swarm update --encrypt-ingress=false");
    }

    @Test
    void everyHostRoutesToContainerAndProcessTasks() {
        swarm.skep("service create --detach --name web --update-monitor 100ms --replicas 4 --publish 8080:80"
                + TrafficGenerator.HEALTH_CHECK + TrafficGenerator.PROCESS_SERVER_TASK);
        swarm.awaitRunning("web", 4);
        for (VirtualHost host : hosts.all()) {
            TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", List.of(host.address() + ":8080"), 4);
            TrafficGenerator.awaitResponses(
                    host::command, "tcp", List.of("127.0.0.1:8080"), host.number() == 2 ? 4 : 2);
        }
        swarm.skep("service update --detach --constraint-add node.hostname==host2 --update-parallelism 0 web");
        swarm.skep("service wait web --for updated --timeout 60s");
        TrafficGenerator traffic = TrafficGenerator.start(
                hosts::externalCommand,
                50,
                "tcp",
                hosts.all().stream().map(host -> host.address() + ":8080").toList());
        swarm.skep("service update --detach --update-order start-first --env-add MODE=new web");
        swarm.skep("service wait web --for updated --timeout 60s");
        TrafficGenerator.TrafficStats stats = traffic.stop();
        assertThat(stats.failures()).isEmpty();
        assertThat(stats.tasks()).as("old and new tasks").hasSizeGreaterThan(4);
    }
}
