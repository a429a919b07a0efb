package org.skep.itests.cluster;

import org.junit.jupiter.api.TestInstance;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Tests that run as a nested class of an {@code *IT} class, on the swarm of that class. Starting a swarm takes longer
 * than most tests. The tests must leave the swarm healthy and without services, unless their class runs last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedSwarmCases {

    final VirtualHosts hosts;
    final SwarmFixture swarm;

    SharedSwarmCases(VirtualHosts hosts, SwarmFixture swarm) {
        this.hosts = hosts;
        this.swarm = swarm;
    }

    /** Joins a host, unless an earlier class has joined the host. */
    void requireWorker(VirtualHost host) {
        if (!swarm.workers().contains(host)) {
            swarm.joinWorker(host);
            swarm.awaitHealthy();
        }
    }

    /** Runs steps that restart daemons whose tasks must stay. On a busy machine, a restart exceeds the default period. */
    void withLongGracePeriod(Runnable steps) {
        swarm.skep("swarm update --dispatcher-heartbeat 20s");
        try {
            steps.run();
        } finally {
            swarm.skep("swarm update --dispatcher-heartbeat 5s");
        }
    }

    /** Restarts all stopped hosts and daemons, and removes all services. The hosts must have engines. */
    void resetSwarm() {
        hosts.restoreAll();
        swarm.awaitHealthy();
        swarm.removeAllServices();
    }
}
