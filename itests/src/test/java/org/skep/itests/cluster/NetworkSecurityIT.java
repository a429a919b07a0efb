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
import org.skep.itests.hosts.VirtualHosts;

/** Tests encryption and firewalls between a manager and a worker. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@LongTest
class NetworkSecurityIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2).withEngines();

    private static SwarmFixture swarm;

    @BeforeAll
    static void createSwarm() {
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker"));
        swarm = SwarmFixture.of(List.of(hosts.get(1)), List.of(hosts.get(2)));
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
    class Encryption extends EncryptedNetworkCases {
        Encryption() {
            super(NetworkSecurityIT.hosts, NetworkSecurityIT.swarm);
        }
    }

    /** Runs last, because a test deletes the engine's firewall rules. */
    @Nested
    @Order(2)
    class Repair extends NetworkRepairCases {
        Repair() {
            super(NetworkSecurityIT.hosts, NetworkSecurityIT.swarm);
        }
    }
}
