package org.skep.itests.cluster;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.itests.LongTest;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests dual-stack and attachable networks on two managers with IPv6 addresses. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@LongTest
class NetworkOptionsIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.runExternally(new byte[0], "ip", "addr", "add", "fd77::fe/64", "dev", "lan", "nodad")
                .expectSuccess();
        for (VirtualHost host : hosts.all()) {
            host.run("ip", "addr", "add", Ipv6NetworkCases.address(host) + "/64", "dev", "eth0", "nodad")
                    .expectSuccess();
            host.skepd().options("--runtime", "docker");
        }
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
    class Ipv6 extends Ipv6NetworkCases {
        Ipv6() {
            super(NetworkOptionsIT.hosts, NetworkOptionsIT.swarm);
        }
    }

    @Nested
    @Order(2)
    class Attachable extends AttachableNetworkCases {
        Attachable() {
            super(NetworkOptionsIT.hosts, NetworkOptionsIT.swarm);
        }
    }
}
