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

/** Tests three managers with the process runtime, which two workers join. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class WorkersIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(5);

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(host -> host.skepd().launch());
        swarm = SwarmFixture.of(hosts.all().subList(0, 3), List.of());
        hosts.all().forEach(host -> host.skepd().awaitReady());
    }

    /** Runs first, because a test joins the first worker. */
    @Nested
    @Order(1)
    class Plugins extends SwarmPluginCases {
        Plugins() {
            super(WorkersIT.hosts, WorkersIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Roles extends RoleCases {
        Roles() {
            super(WorkersIT.hosts, WorkersIT.swarm);
        }
    }

    /** Runs last, because the managers are drained. */
    @Nested
    @Order(3)
    class Failures extends WorkerFailureCases {
        Failures() {
            super(WorkersIT.hosts, WorkersIT.swarm);
        }
    }
}
