package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.RSYNC;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.MovingDatabase;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Moves a database under writes while disks are full and hosts lose power. */
@Requires({POSTGRESQL, RSYNC})
abstract class FailedMoveCases extends SharedSwarmCases {

    private final VirtualHost manager = hosts.get(1);

    FailedMoveCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @Test
    void databaseKeepsItsRowsWhenMovesFail() throws IOException {
        try (MovingDatabase database = new MovingDatabase(hosts, swarm)) {
            VirtualHost source = database.host();
            VirtualHost destination = database.otherHost();
            String move = "volume move " + MovingDatabase.VOLUME + " --to " + destination.name();
            String directory = destination
                    .home()
                    .resolve("docker/volumes/" + MovingDatabase.VOLUME)
                    .toString();

            // The first disk is too small from the start. The second disk runs out of inodes during the copy.
            for (List<String> disk :
                    List.of(List.of("size=1m", "are free in"), List.of("size=200m,nr_inodes=100", "No space left"))) {
                destination
                        .run("sh", "-c", "mkdir -p $0 && mount -t tmpfs -o $1 full $0", directory, disk.get(0))
                        .expectSuccess();
                assertThat(manager.skep(move).err()).contains(disk.get(1), "the data is still on " + source.name());
                destination.run("umount", "--lazy", directory).expectSuccess();
                database.assertIntact();
            }

            swarm.skep(move);
            assertThat(database.host()).isSameAs(destination);
            database.assertIntact();

            // "itests/bench/run volume-crashes" covers all phases and hosts.
            database.crashDuringMove(MovingDatabase.Phase.COPYING_CHANGES, MovingDatabase.Victim.SOURCE);
            database.assertIntact();
            database.crashDuringMove(MovingDatabase.Phase.COPYING_CHANGES, MovingDatabase.Victim.LEADER);
            database.assertIntact();
        }
    }
}
