package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.MARIADB;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.api.testing.Requirement.SQLITE;
import static org.skep.itests.cluster.support.DatabaseService.assertIntact;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.Database;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.DatabaseService.Backup;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.cluster.support.WriteLoad;
import org.skep.itests.hosts.VirtualHosts;

/** The short form of {@code itests/bench/run consistent-backups}: two default backups of each database. */
@Requires({MARIADB, POSTGRESQL, RESTIC, RSYNC, SQLITE})
abstract class ConsistentBackupCases extends SharedSwarmCases {

    ConsistentBackupCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @AfterAll
    void cleanUp() {
        resetSwarm();
    }

    @ParameterizedTest
    @EnumSource
    void defaultBackupUnderLoadHasAllEarlierWrites(Database database) throws IOException {
        try (DatabaseService service = new DatabaseService(hosts, swarm, database, 20, WriteLoad.HEAVY)) {
            Backup first = service.backUp();
            Backup second = service.backUp();
            assertThat(List.of(first, second)).allMatch(Backup::consistent);
            service.assertUndisturbed();

            service.restore(first);
            assertThat(assertIntact(service.checkTask(), first.acknowledged()))
                    .as("the restore has removed the later writes")
                    .isLessThan(second.acknowledged());
            assertIntact(service.checkCopy(second), second.acknowledged());
        }
    }
}
