package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.skep.api.node.NodeIdentity;
import org.skep.pki.RootRotation;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.RootCA;

final class DeferredTrustManagerTest {

    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");

    private final RootCA ours = RootRotation.found(NOW.minus(Duration.ofDays(10)));
    private final RootCA foreign = RootRotation.found(NOW.minus(Duration.ofDays(10)));
    private final DeferredTrustManager trust = new DeferredTrustManager(Clock.fixed(NOW, ZoneOffset.UTC));

    @Test
    void verifiesEarlierChainsOnceRootsAreSet() throws Exception {
        presentCertificate(ours);
        assertThatCode(() -> trust.trust(roots())).doesNotThrowAnyException();

        DeferredTrustManager other = new DeferredTrustManager(Clock.fixed(NOW, ZoneOffset.UTC));
        presentCertificate(other, foreign, NOW);
        assertThatThrownBy(() -> other.trust(roots())).isInstanceOf(CertificateException.class);
    }

    @Test
    void detectsForeignManagerSeenBeforeRootsAreSet() throws Exception {
        presentCertificate(ours);
        presentCertificate(foreign);
        presentCertificate(ours);
        assertThatThrownBy(() -> trust.trust(roots())).isInstanceOf(CertificateException.class);
    }

    @Test
    void rejectsForeignManagerAfterRootsAreSet() throws Exception {
        presentCertificate(ours);
        trust.trust(roots());

        assertThatThrownBy(() -> presentCertificate(foreign)).isInstanceOf(CertificateException.class);
        presentCertificate(ours);
    }

    @Test
    void rejectsExpiredManagerCertificate() throws Exception {
        presentCertificate(trust, ours, NOW.minus(Duration.ofDays(2)));
        assertThatThrownBy(() -> trust.trust(roots())).hasMessageContaining("expired at");
    }

    private RootCertificates roots() throws CertificateException {
        return RootCertificates.of(ours.getCaCert().toByteArray());
    }

    private void presentCertificate(RootCA issuer) throws Exception {
        presentCertificate(trust, issuer, NOW);
    }

    private static void presentCertificate(DeferredTrustManager by, RootCA issuer, Instant when) throws Exception {
        KeyPair keys = KeyAlgorithms.generate();
        X509Certificate[] chain = CertificateAuthority.of(issuer)
                .issue(keys.getPublic(), new NodeIdentity("manager", true, "swarm"), Duration.ofHours(2), when)
                .toArray(X509Certificate[]::new);
        by.checkServerTrusted(chain, "UNKNOWN", SSLContext.getDefault().createSSLEngine());
    }
}
