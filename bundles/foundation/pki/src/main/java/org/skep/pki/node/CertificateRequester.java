package org.skep.pki.node;

import com.google.protobuf.ByteString;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.pki.x509.CertificateRequest;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.Pem;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.NodeCertificateStatusResponse;

/** Generates a key pair and requests one certificate for it. */
final class CertificateRequester {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), TIMEOUT);

    private final KeyPair keys = KeyAlgorithms.generate();
    private final ByteString csr = ByteString.copyFrom(CertificateRequest.of(keys));
    private final Clock clock;
    private final RetrySleeper sleeper;

    CertificateRequester(Clock clock, RetrySleeper sleeper) {
        this.clock = clock;
        this.sleeper = sleeper;
    }

    /**
     * Sends the request and waits for the certificate. Repeated calls send the same CSR.
     *
     * @param base the request's fields other than the CSR
     * @throws SkepException if the request is rejected or times out
     */
    NodeCredential requestFrom(CaClient client, IssueNodeCertificateRequest base, RootCertificates roots)
            throws InterruptedException {
        String nodeId = client.issue(base.toBuilder().setCsr(csr).build()).getNodeId();
        Instant deadline = clock.instant().plus(TIMEOUT);
        Duration backoff = BACKOFF.first();
        while (true) {
            NodeCertificateStatusResponse response = client.status(nodeId);
            IssuanceStatus.State state = response.getStatus().getState();
            if (state == IssuanceStatus.State.FAILED) {
                throw SkepException.external(
                        "CERTIFICATE_REFUSED",
                        "the managers refused to issue a certificate: "
                                + response.getStatus().getErr(),
                        "",
                        null);
            }
            boolean issued = state == IssuanceStatus.State.ISSUED || state == IssuanceStatus.State.ROTATE;
            if (issued && response.getCertificate().getCsr().equals(csr)) {
                return verifyIssued(
                        nodeId, response.getCertificate().getCertificate().toByteArray(), roots);
            }
            if (clock.instant().isAfter(deadline)) {
                throw SkepException.external(
                        ErrorCodes.UNREACHABLE,
                        "the managers did not issue a certificate within " + TIMEOUT.toSeconds() + " s",
                        "the swarm may have no leader; run 'swarm status' on a manager",
                        null);
            }
            sleeper.sleep(backoff);
            backoff = BACKOFF.next(backoff);
        }
    }

    private NodeCredential verifyIssued(String nodeId, byte[] pem, RootCertificates roots) {
        try {
            List<X509Certificate> chain = Pem.certificates(pem);
            NodeCredential credential = new NodeCredential(chain, keys.getPrivate(), roots);
            if (!credential.identity().nodeId().equals(nodeId)) {
                throw new CertificateException(
                        "it is for node " + credential.identity().nodeId());
            }
            roots.verify(chain, clock.instant());
            return credential;
        } catch (CertificateException e) {
            throw SkepException.external(
                    "CERTIFICATE_REFUSED",
                    "the certificate that the managers issued is not valid on this node: " + e.getMessage(),
                    "compare the clocks of the hosts",
                    e);
        }
    }
}
