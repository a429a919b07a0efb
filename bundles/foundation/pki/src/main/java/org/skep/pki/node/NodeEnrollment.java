package org.skep.pki.node;

import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.ErrorKind;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.pki.JoinToken;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.NodeSpec;

/** Obtains a node's first certificate. The root certificate is fetched first and verified against the join token. */
final class NodeEnrollment {

    private static final int MAX_ATTEMPTS = 5;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    private final CaClientFactory clients;
    private final Clock clock;
    private final RetrySleeper sleeper;

    NodeEnrollment(CaClientFactory clients, Clock clock, RetrySleeper sleeper) {
        this.clients = clients;
        this.clock = clock;
        this.sleeper = sleeper;
    }

    /** @return the new keys, not yet written to disk */
    UnlockedKeys join(List<Endpoint> managers, String tokenText, NodeSpec.Availability availability, boolean workerOnly)
            throws InterruptedException {
        JoinToken token = JoinToken.parse(tokenText);
        IssueNodeCertificateRequest request = IssueNodeCertificateRequest.newBuilder()
                .setToken(token.text())
                .setAvailability(availability)
                .setWorkerOnly(workerOnly)
                .setFeatureLevel(FeatureLevel.KNOWN)
                .setHeapBytes(Runtime.getRuntime().maxMemory())
                .build();
        CertificateRequester requester = new CertificateRequester(clock, sleeper);
        SkepException failure = SkepException.user(
                ErrorCodes.UNREACHABLE, "no manager address was given", "specify the address of a manager");
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            if (attempt > 0) {
                sleeper.sleep(RETRY_DELAY);
            }
            for (Endpoint manager : managers) {
                try {
                    return join(manager, token, request, requester);
                } catch (SkepException e) {
                    if (!isTransient(e)) {
                        throw e;
                    }
                    failure = e;
                }
            }
        }
        throw failure;
    }

    /** Returns whether a retry or another manager may succeed. */
    static boolean isTransient(SkepException e) {
        return e.kind() == ErrorKind.EXTERNAL || e.code().equals(ErrorCodes.NO_LEADER);
    }

    private UnlockedKeys join(
            Endpoint manager, JoinToken token, IssueNodeCertificateRequest request, CertificateRequester requester)
            throws InterruptedException {
        NodeCredential credential;
        try (UnverifiedManager unverified = clients.connectAnonymously(manager)) {
            RootCertificates roots = verifyRoots(manager, unverified.rootCertificate(), token);
            credential = requester.requestFrom(unverified.verify(roots), request, roots);
        }
        AutolockState autolock =
                credential.identity().manager() ? fetchAutolock(credential, manager) : AutolockState.NONE;
        return new UnlockedKeys(credential, AesStateCipher.randomKey(), autolock.key(), autolock.version());
    }

    private RootCertificates verifyRoots(Endpoint manager, byte[] pem, JoinToken token) {
        // The digest in the token must match the root certificates that the manager sent.
        if (!token.names(pem)) {
            throw SkepException.user(
                    "WRONG_CA",
                    "the join token does not match the root CA of the manager at " + manager,
                    "run 'swarm join-token' on a manager to get the current token and address; "
                            + "rotating the root CA invalidates tokens");
        }
        try {
            RootCertificates roots = RootCertificates.of(pem);
            roots.verifyTime(clock.instant());
            return roots;
        } catch (CertificateException e) {
            throw SkepException.external(
                    ErrorCodes.UNREACHABLE,
                    "the root CA of the manager at " + manager + " cannot be trusted: " + e.getMessage(),
                    "compare the clocks of the two hosts",
                    e);
        }
    }

    /**
     * Fetches the swarm's unlock key, which a new manager needs before writing the manager's own keys.
     *
     * @param credential a manager's credential
     */
    AutolockState fetchAutolock(NodeCredential credential, Endpoint manager) throws InterruptedException {
        try (CaClient client = clients.connect(credential, manager)) {
            GetUnlockKeyResponse response = client.unlockKey();
            Optional<UnlockKey> key = response.getUnlockKey().isEmpty()
                    ? Optional.empty()
                    : Optional.of(UnlockKey.of(response.getUnlockKey().toByteArray()));
            return new AutolockState(key, response.getVersion().getIndex());
        }
    }

    /** @param version the version of the cluster object that the key was read from */
    record AutolockState(Optional<UnlockKey> key, long version) {
        static final AutolockState NONE = new AutolockState(Optional.empty(), 0);
    }
}
