package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Two of three managers are lost permanently, and the third recovers the swarm. */
class RecoveryIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(4);

    @Test
    void forceNewClusterRecoversFromQuorumLoss() {
        SwarmFixture swarm =
                SwarmFixture.of(hosts.all().subList(0, 3), hosts.all().subList(3, 4));
        VirtualHost survivor = hosts.get(3);
        VirtualHost worker = hosts.get(4);
        swarm.skep("config create kept /etc/hostname");
        swarm.skep("user add ada --role admin");
        assertThat(SwarmFixture.table(worker, "user ls", "Name", "Scope")).containsExactly(List.of("ada", "swarm"));
        swarm.skep("service create -d --name lasting --replicas 4 any sleep 90006");
        swarm.awaitRunning("lasting", 4);
        int there = SwarmFixture.countProcesses(worker, "sleep 90006");
        hosts.get(1).powerOff();
        hosts.get(2).powerOff();

        SwarmFixture.eventually(
                "the quorum loss is reported",
                () -> survivor.skep("swarm status").out().contains("quorum is lost"));
        assertThat(survivor.skep("swarm status").out()).contains("swarm init --force-new-cluster");
        assertThat(SwarmFixture.table(survivor, "user ls", "Name", "Role")).containsExactly(List.of("ada", "admin"));
        Result refused = survivor.skep("config create lost /etc/hostname");
        assertThat(refused.status()).as(refused.out()).isEqualTo(1);
        assertThat(SwarmFixture.countProcesses(worker, "sleep 90006")).isEqualTo(there);

        survivor.skep("swarm init --force-new-cluster").expectSuccess();

        survivor.skep("config create after /etc/hostname").expectSuccess();
        assertThat(SwarmFixture.table(survivor, "config ls", "Name"))
                .containsExactly(List.of("after"), List.of("kept"));
        // A new leader gives every node a grace period of 30 seconds, not counting its own pauses.
        SwarmFixture.awaitValue(
                "all tasks run on the remaining nodes",
                Duration.ofMinutes(2),
                () -> Optional.of(SwarmFixture.runningTasks(survivor, "lasting"))
                        .filter(tasks -> tasks.size() == 4)
                        .filter(tasks -> tasks.stream().allMatch(t -> t.endsWith("@host3") || t.endsWith("@host4"))));

        // The former managers do no harm when they restart, and can join again.
        for (VirtualHost lost : List.of(hosts.get(1), hosts.get(2))) {
            lost.powerOn();
            lost.skepd().start();
        }
        survivor.skep("config create later /etc/hostname").expectSuccess();
        for (VirtualHost lost : List.of(hosts.get(1), hosts.get(2))) {
            lost.skep("swarm leave --force").expectSuccess();
            SwarmFixture.join(lost, survivor, "manager");
        }
        SwarmFixture.eventually(
                "three managers",
                () -> SwarmFixture.table(survivor, "node ls", "ManagerStatus").stream()
                                .filter(row -> Set.of("Leader", "Reachable").contains(row.get(0)))
                                .count()
                        == 3);
        SwarmFixture.awaitSameState(swarm.managers());
        survivor.skep("service rm lasting");
        swarm.leaveAndStop();
    }
}
