package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SplitSwarm;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Four of five locked managers return after {@code swarm init --force-new-cluster}: three together, and one later. */
@LongTest
class SplitFiveManagersIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(6);

    @Test
    void oldSideStepsDownAlthoughEachSideRemovedTheOther() {
        List<VirtualHost> old = hosts.all().subList(0, 3);
        VirtualHost late = hosts.get(4);
        VirtualHost forced = hosts.get(5);
        VirtualHost joined = hosts.get(6);
        SwarmFixture swarm = SwarmFixture.of(hosts.all().subList(0, 5), List.of());
        SplitSwarm split = new SplitSwarm(forced);
        swarm.skep("swarm update --autolock=true");
        String key = swarm.skep("swarm unlock-key -q").strip();
        SwarmFixture.awaitSameState(swarm.managers());
        hosts.all().subList(0, 4).forEach(VirtualHost::powerOff);
        forced.skep("swarm init --force-new-cluster").expectSuccess();
        forced.skep("swarm init --force-new-cluster").expectSuccess();
        forced.skep("node rm " + old.get(2)).expectSuccess();

        old.forEach(VirtualHost::powerOn);
        hosts.partition(List.of(forced));
        old.forEach(host -> startAndUnlock(host, key));
        VirtualHost oldManager = old.get(0);
        swarm.leader(old);
        joined.skepd().start();
        SwarmFixture.join(joined, oldManager, "manager");
        eventually(
                "the old side has a new manager",
                () -> SwarmFixture.managerStatus(oldManager, joined).equals("Reachable"));
        oldManager.skep("node demote " + forced).expectSuccess();
        eventually(
                "the old side has removed the forced manager",
                () -> oldManager.skep("node rm --force " + forced).status() == 0);
        oldManager.skep("config create old-side /etc/hostname").expectSuccess();
        SwarmFixture.awaitSameState(old);

        hosts.heal();
        old.forEach(SplitSwarm::awaitSteppedDown);
        SplitSwarm.awaitSteppedDown(joined);
        old.subList(0, 2).forEach(split::awaitWorker);
        late.powerOn();
        startAndUnlock(late, key);
        split.awaitWorker(late);

        // The forced side does not accept a removed node or a node of the old side, but reports their files.
        List.of(old.get(2), joined, late).forEach(split::awaitAlert);
        String alert = split.awaitAlert(oldManager);
        assertThat(alert).contains("unlock key").doesNotContain(key);
        assertThat(oldManager
                        .run("grep", "-r", "-l", key, oldManager.home() + "/state")
                        .out())
                .as("files that hold the key")
                .isEmpty();
        forced.skepd()
                .shell()
                .run("swarm restore --force " + SplitSwarm.keptFile(alert), key + "\n", SwarmFixture.TIMEOUT)
                .expectSuccess();
        assertThat(table(forced, "config ls", "Name")).containsExactly(List.of("old-side"));

        // A former manager can be a manager again, and an ordinary demotion keeps no file.
        eventually(
                "a promotion is accepted",
                () -> forced.skep("node promote " + late).status() == 0);
        eventually(
                "two managers", () -> SwarmFixture.managerStatus(forced, late).equals("Reachable"));
        forced.skep("node demote " + late).expectSuccess();
        SplitSwarm.awaitSteppedDown(late);
        assertThat(late.run("find", late.home() + "/state", "-name", "*.backup").lines())
                .hasSize(1);
        joined.skep("swarm leave --force").expectSuccess();
        joined.skepd().stop();
        swarm.leaveAndStop();
    }

    private static void startAndUnlock(VirtualHost host, String key) {
        host.skepd().start();
        host.skepd()
                .shell()
                .run("swarm unlock", key + "\n", SwarmFixture.TIMEOUT)
                .expectSuccess();
    }
}
