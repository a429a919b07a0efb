package org.skep.itests.cluster;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** Tests three managers with the process runtime. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ManagersIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3);

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        swarm = SwarmFixture.of(hosts.all(), List.of());
    }

    /** Runs first, because the other tests cause alerts. */
    @Nested
    @Order(1)
    class Extensions extends ExtensionCases {
        Extensions() {
            super(ManagersIT.hosts, ManagersIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Revocation extends RevocationCases {
        Revocation() {
            super(ManagersIT.swarm);
        }
    }

    @Nested
    @Order(3)
    class Failures extends ManagerFailureCases {
        Failures() {
            super(ManagersIT.hosts, ManagersIT.swarm);
        }
    }

    @Nested
    @Order(4)
    class Linearizability extends LinearizabilityCases {
        Linearizability() {
            super(ManagersIT.hosts, ManagersIT.swarm);
        }
    }
}
