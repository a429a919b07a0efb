package org.skep.itests.cluster;

import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** Tests the data of tasks on one manager and two workers, whose engines have different image stores. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class VolumesIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines().withContainerdStore(2);

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() throws IOException {
        VolumeCases.startEnginePlugin(hosts.get(1));
        swarm = DatabaseService.createSwarm(hosts);
    }

    @Nested
    @Order(1)
    class EngineVolumes extends VolumeCases {
        EngineVolumes() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Sources extends SourceCases {
        Sources() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }

    @Nested
    @Order(3)
    class Guarantees extends DataGuaranteeCases {
        Guarantees() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }

    @Nested
    @Order(4)
    class ConsistentBackups extends ConsistentBackupCases {
        ConsistentBackups() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }

    @Nested
    @Order(5)
    class Backups extends VolumeBackupCases {
        Backups() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }

    /** Runs last, because a reboot of the manager ends the engine's plug-in. */
    @Nested
    @Order(6)
    class FailedMoves extends FailedMoveCases {
        FailedMoves() {
            super(VolumesIT.hosts, VolumesIT.swarm);
        }
    }
}
