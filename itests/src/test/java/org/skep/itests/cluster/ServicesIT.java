package org.skep.itests.cluster;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.RebootingHosts;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** Tests routes, releases and everyday service operations with containers on three managers. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ServicesIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(RebootingHosts::configure);
        swarm = SwarmFixture.of(hosts.all(), List.of());
    }

    @Nested
    @Order(0)
    class RouteSafety extends RouteSafetyCases {
        RouteSafety() {
            super(ServicesIT.hosts, ServicesIT.swarm);
        }
    }

    @Nested
    @Order(1)
    class RouteTraffic extends RouteTrafficCases {
        RouteTraffic() {
            super(ServicesIT.hosts, ServicesIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Releases extends ReleaseCases {
        Releases() {
            super(ServicesIT.hosts, ServicesIT.swarm);
        }
    }

    @Nested
    @Order(3)
    class Maintenance extends MaintenanceCases {
        Maintenance() {
            super(ServicesIT.hosts, ServicesIT.swarm);
        }
    }

    @Nested
    @Order(4)
    class Orchestration extends OrchestrationCases {
        Orchestration() {
            super(ServicesIT.hosts, ServicesIT.swarm);
        }
    }
}
