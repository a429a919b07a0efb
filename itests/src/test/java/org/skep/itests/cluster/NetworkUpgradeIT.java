package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.PREVIOUS_RELEASE;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.Distribution;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.TaskContainer;
import org.skep.itests.cluster.support.TrafficGenerator;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Upgrades hosts from the previous release while their tasks use an overlay network. */
@Requires(PREVIOUS_RELEASE)
@LongTest
class NetworkUpgradeIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    @Test
    void runningTasksKeepTheirNamesAndPublishedPorts() {
        Distribution release = new Distribution(Path.of(System.getenv("SKEP_PREVIOUS_RELEASE")));
        hosts.all().forEach(host -> host.skepd().useVersion(release).options("--runtime", "docker"));
        VirtualHost worker = hosts.get(2);
        SwarmFixture swarm = SwarmFixture.of(List.of(hosts.get(1)), List.of(worker));
        swarm.skep("swarm update --dispatcher-heartbeat 60s");
        swarm.skep("network create -d overlay net");
        swarm.skep("service create --detach --name web --mode global --network net --publish 8080:80"
                + TrafficGenerator.HEALTH_CHECK + TrafficGenerator.SERVER_TASK);
        Set<String> tasks = swarm.awaitRunning("web", 2);
        TaskContainer client = TaskContainer.on(swarm, "web", worker);
        List<String> published = List.of(worker.address() + ":8080");
        TrafficGenerator.awaitResponses(client::command, "tcp", List.of("web:80"), 2);
        TrafficGenerator.awaitResponses(hosts::externalCommand, "tcp", published, 2);

        TrafficGenerator inside = TrafficGenerator.start(client::command, 10, "tcp", List.of("web:80"));
        TrafficGenerator outside = TrafficGenerator.start(hosts::externalCommand, 10, "tcp", published);
        for (VirtualHost host : hosts.all()) {
            host.skepd().stop();
            host.skepd().useVersion(Distribution.unpack()).start();
            swarm.awaitHealthy();
            SwarmFixture.eventually(
                    host + " has the current rules",
                    () -> host.run("iptables-save").out().contains("-j SKEP-SOCKET"));
        }
        worker.skepd().kill();
        TrafficGenerator.awaitResponses(client::command, "tcp", List.of("web:80"), 2);
        worker.skepd().start();
        swarm.awaitHealthy();

        assertThat(inside.stop().failures()).isEmpty();
        assertThat(outside.stop().failures()).isEmpty();
        assertThat(swarm.awaitRunning("web", 2)).isEqualTo(tasks);
    }
}
