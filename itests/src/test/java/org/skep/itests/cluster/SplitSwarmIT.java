package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;
import static org.skep.itests.cluster.support.SwarmFixture.table;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.SplitSwarm;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Two of three managers continue as a second swarm after {@code swarm init --force-new-cluster} on the third. */
class SplitSwarmIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(4);

    @Test
    void workerThatReachesBothSidesEndsTheSplit() {
        List<VirtualHost> old = hosts.all().subList(0, 2);
        VirtualHost forced = hosts.get(3);
        VirtualHost worker = hosts.get(4);
        SwarmFixture swarm = SwarmFixture.of(hosts.all().subList(0, 3), List.of(worker));
        SplitSwarm split = new SplitSwarm(forced);
        old.forEach(host -> host.skepd().kill());
        old.forEach(forced::dropTo);
        worker.dropTo(forced);
        forced.skep("swarm init --force-new-cluster").expectSuccess();
        forced.skep("config create forced-side /etc/hostname").expectSuccess();

        old.forEach(host -> host.skepd().launch());
        old.forEach(host -> host.skepd().awaitReady());
        eventually(
                "the worker is on the old side",
                () -> SwarmFixture.status(old.get(0), worker).equals("Ready"));
        swarm.createSecret("old-side", "only on the old side");

        // The managers of the two sides still cannot reach each other.
        worker.clearDrops();
        old.forEach(SplitSwarm::awaitSteppedDown);
        split.awaitWorker(worker);

        hosts.heal();
        old.forEach(split::awaitWorker);
        assertThat(table(forced, "secret ls", "Name")).isEmpty();
        String alert = split.awaitAlert(old.get(0));
        String file = SplitSwarm.keptFile(alert);
        String restore = "swarm restore --passphrase-file " + file.replace(".backup", ".passphrase") + " " + file;
        assertThat(alert).contains(restore.replace(old.get(0).home() + "/state/", ""));
        // The hosts share a file system, so the files need no copy.
        forced.skep(restore + " --force").expectSuccess();
        assertThat(table(forced, "secret ls", "Name")).containsExactly(List.of("old-side"));
        assertThat(table(forced, "config ls", "Name")).containsExactly(List.of("forced-side"));

        old.forEach(host ->
                host.run("rm", SplitSwarm.keptFile(split.awaitAlert(host))).expectSuccess());
        eventually("the alerts are resolved", () -> split.alerts().isEmpty());
        for (VirtualHost host : old) {
            eventually(
                    host + " leaves as a worker", () -> host.skep("swarm leave").status() == 0);
        }
        swarm.leaveAndStop();
    }
}
