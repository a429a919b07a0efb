package org.skep.itests.cluster;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHosts;

/** Tests overlay, macvlan and bridge networks on three managers, whose {@code nft} lacks {@code socket}. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class NetworksIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3).withEngines();

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker").refuseNftSocket());
        swarm = SwarmFixture.of(hosts.all(), List.of());
    }

    @AfterAll
    static void leaveSwarm() {
        if (swarm != null) {
            swarm.leaveAndStop();
            swarm.assertNoNetworkLeftovers();
        }
    }

    @Nested
    @Order(1)
    class Overlays extends OverlayNetworkCases {
        Overlays() {
            super(NetworksIT.hosts, NetworksIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Failures extends NetworkFailureCases {
        Failures() {
            super(NetworksIT.hosts, NetworksIT.swarm);
        }
    }

    @Nested
    @Order(3)
    class OnHosts extends HostNetworkCases {
        OnHosts() {
            super(NetworksIT.hosts, NetworksIT.swarm);
        }
    }

    /** Runs last, because a test replaces the ingress network. */
    @Nested
    @Order(4)
    class Services extends NetworkServiceCases {
        Services() {
            super(NetworksIT.hosts, NetworksIT.swarm);
        }
    }
}
