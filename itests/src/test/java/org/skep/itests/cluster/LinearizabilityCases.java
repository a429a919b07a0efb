package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.skep.itests.cluster.support.LinearizabilityChecker;
import org.skep.itests.cluster.support.RegisterClients;
import org.skep.itests.cluster.support.RegisterOperation;
import org.skep.itests.cluster.support.RegisterOperation.Outcome;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** The Control API is linearizable across all managers, even during faults. */
abstract class LinearizabilityCases extends SharedSwarmCases {

    LinearizabilityCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @Test
    void historyIsLinearizableUnderFaults() {
        long seed = System.nanoTime();
        List<RegisterOperation> history;
        try (RegisterClients clients = new RegisterClients("one", swarm, Duration.ZERO, seed)) {
            injectFaults(clients);
            clients.stop();
            history = clients.history();
        }
        swarm.awaitHealthy();
        SwarmFixture.awaitSameState(swarm.managers());

        long unknown =
                history.stream().filter(o -> o.outcome() == Outcome.UNKNOWN).count();
        System.out.printf("%d operations, %d of them without a response%n", history.size(), unknown);
        assertThat(history.size() - unknown).as("operations with a response").isGreaterThan(100);
        assertThat(LinearizabilityChecker.findViolation(history)
                        .map(operations -> operations.stream()
                                .map(RegisterOperation::toString)
                                .collect(Collectors.joining("\n", "seed " + seed + "\n", ""))))
                .isEmpty();
    }

    private void injectFaults(RegisterClients clients) {
        clients.awaitResponses();
        VirtualHost leader = swarm.leader();
        leader.skepd().kill();
        clients.awaitResponses();
        leader.skepd().start();
        clients.awaitResponses();

        hosts.partition(List.of(swarm.leader()));
        clients.awaitResponses();
        clients.awaitResponses();
        hosts.heal();
        clients.awaitResponses();

        VirtualHost frozen = swarm.leader();
        frozen.skepd().freeze();
        clients.awaitResponses();
        clients.awaitResponses();
        frozen.skepd().thaw();
        clients.awaitResponses();

        VirtualHost isolated = swarm.leader();
        swarm.followers().forEach(follower -> follower.dropTo(isolated));
        clients.awaitResponses();
        clients.awaitResponses();
        hosts.heal();
        clients.awaitResponses();
    }
}
