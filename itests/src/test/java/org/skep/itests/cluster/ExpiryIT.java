package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.FAKETIME;
import static org.skep.api.testing.Requirement.OPENSSL;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.skep.api.testing.Requires;
import org.skep.itests.LongTest;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Tests a worker that was offline until its certificate expired. */
@Requires({OPENSSL, FAKETIME})
@LongTest
class ExpiryIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(2);

    private final VirtualHost manager = hosts.get(1);
    private final VirtualHost worker = hosts.get(2);

    @Test
    void rejectsExpiredCertificate() {
        SwarmFixture swarm = SwarmFixture.of(List.of(manager), List.of(worker));
        worker.skepd().stop();
        for (int days : List.of(75, 100)) {
            // On day 75 the manager renews its own certificate, so that it is still valid on day 100.
            manager.skepd().stop();
            manager.skepd().setClockOffset(Duration.ofDays(days)).start();
            SwarmFixture.eventually("a leader", () -> manager.skep("node ls").status() == 0);
            SwarmFixture.eventually(
                    "the manager's certificate is renewed", () -> isCertificateValidIn(manager, days + 1));
        }
        worker.skepd().setClockOffset(Duration.ofDays(100)).start();

        SwarmFixture.eventually(
                "the worker reports the expired certificate",
                () -> worker.skep("info").out().contains("Error: the certificate of this node expired at"));
        assertThat(worker.skepd().log()).contains("the certificate of this node expired at");
        assertThat(worker.skep("doctor").expect(1).out())
                .contains("ERROR [membership] host2: the certificate of this node expired at");
        assertThat(SwarmFixture.status(manager, worker)).isNotEqualTo("Ready");
        assertThat(isCertificateValidIn(worker, 100))
                .as("the worker's certificate")
                .isFalse();

        worker.skep("swarm leave --force").expectSuccess();
        swarm.join(worker, "worker");
        swarm.leaveAndStop();
    }

    private static boolean isCertificateValidIn(VirtualHost host, long days) {
        return ProcessRunner.run(List.of(
                                "openssl",
                                "x509",
                                "-noout",
                                "-checkend",
                                Long.toString(Duration.ofDays(days).toSeconds()),
                                "-in",
                                host.state().resolve("keys/node.pem").toString()))
                        .status()
                == 0;
    }
}
