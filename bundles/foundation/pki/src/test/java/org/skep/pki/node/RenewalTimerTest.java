package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.node.NodeIdentity;
import org.skep.pki.RootRotation;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.RootCA;
import org.skep.store.testing.ManualLoops;

final class RenewalTimerTest {

    private final ManualLoops loops = new ManualLoops();
    private int attempts;

    /** Returns a credential issued by a manager whose clock is behind by this much. */
    private NodeCredential credential(Duration behind) {
        try {
            RootCA root = RootRotation.found(loops.now().minus(Duration.ofDays(1)));
            KeyPair keys = KeyAlgorithms.generate();
            return new NodeCredential(
                    CertificateAuthority.of(root)
                            .issue(
                                    keys.getPublic(),
                                    new NodeIdentity("node", false, "swarm"),
                                    Duration.ofHours(1),
                                    loops.now().minus(behind)),
                    keys.getPrivate(),
                    RootCertificates.of(root.getCaCert().toByteArray()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void clockSkewCausesNoRenewalLoop() {
        RenewalTimer[] timer = new RenewalTimer[1];
        timer[0] = new RenewalTimer(
                loops.open("test"),
                () -> Optional.of(credential(Duration.ofMinutes(50))),
                () -> {
                    attempts++;
                    timer[0].onRenewed();
                },
                new Random(1));
        timer[0].restart();
        loops.advance(Duration.ofMinutes(10));
        assertThat(attempts).isBetween(9, 11);
    }

    @Test
    void followsClockCorrection() {
        NodeCredential present = credential(Duration.ZERO);
        RenewalTimer timer =
                new RenewalTimer(loops.open("test"), () -> Optional.of(present), () -> attempts++, new Random(1));
        timer.restart();
        loops.advance(Duration.ofMinutes(5));
        assertThat(attempts).isZero();

        loops.setBack(Duration.ofMinutes(-50));
        loops.advance(Duration.ofMinutes(1));

        assertThat(attempts).isEqualTo(1);
    }

    @Test
    void mergesRepeatedRenewalRequests() {
        NodeCredential present = credential(Duration.ZERO);
        RenewalTimer timer =
                new RenewalTimer(loops.open("test"), () -> Optional.of(present), () -> attempts++, new Random(1));
        timer.restart();
        for (int i = 0; i < 10; i++) {
            timer.renewSoon();
            loops.advance(Duration.ofMillis(100));
        }
        assertThat(attempts).isEqualTo(1);
    }

    @Test
    void backsOffAfterFailures() {
        NodeCredential expired = credential(Duration.ofHours(3));
        RenewalTimer timer = new RenewalTimer(
                loops.open("test"),
                () -> Optional.of(expired),
                () -> {
                    attempts++;
                    throw SkepException.external("UNREACHABLE", "nobody there", "", null);
                },
                new Random(1));
        timer.restart();
        loops.advance(Duration.ofMinutes(1));
        assertThat(attempts).as("after 0.5, 5, 10, 20 seconds").isEqualTo(4);
        loops.advance(Duration.ofHours(24));
        assertThat(attempts).as("hourly retries at the maximum backoff").isBetween(28, 38);
    }

    @Test
    void retriesAfterUnexpectedException() {
        NodeCredential expired = credential(Duration.ofHours(3));
        RenewalTimer timer = new RenewalTimer(
                loops.open("test"),
                () -> Optional.of(expired),
                () -> {
                    attempts++;
                    if (attempts % 2 == 0) {
                        throw new IllegalStateException("a defect");
                    }
                    throw new NoClassDefFoundError("a class of a bundle that was updated");
                },
                new Random(1));
        timer.restart();
        loops.advance(Duration.ofMinutes(1));
        assertThat(attempts).as("after 0.5, 5, 10, 20 seconds").isEqualTo(4);
        timer.renewSoon();
        loops.advance(Duration.ofSeconds(1));
        assertThat(attempts).as("after renewSoon").isEqualTo(5);
    }

    @Test
    void doesNotRenewClosedKeys() {
        Optional<?>[] present = {Optional.of(credential(Duration.ZERO))};
        RenewalTimer timer = new RenewalTimer(
                loops.open("test"), () -> present[0].map(NodeCredential.class::cast), () -> attempts++, new Random(1));
        timer.restart();
        loops.settle();
        present[0] = Optional.empty();
        timer.restart();
        timer.renewSoon();
        loops.advance(Duration.ofHours(2));
        assertThat(attempts).isZero();
    }
}
