package org.skep.pki.node;

import java.security.cert.CertificateException;
import java.time.Clock;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.pki.x509.RootCertificates;
import org.skep.rpc.CertificateConnections;

/** Creates CA clients that each use a dedicated gRPC channel. */
final class GrpcCaClientFactory implements CaClientFactory {

    private final Supplier<CertificateConnections> connectionService;
    private final Clock clock;

    /** @param connectionService supplies the connection service, or null while that service is unavailable */
    GrpcCaClientFactory(Supplier<CertificateConnections> connectionService, Clock clock) {
        this.connectionService = connectionService;
        this.clock = clock;
    }

    @Override
    public UnverifiedManager connectAnonymously(Endpoint manager) {
        DeferredTrustManager trust = new DeferredTrustManager(clock);
        RemoteCaClient client = new RemoteCaClient(connections().anonymous(manager, trust), manager);
        return new UnverifiedManager() {
            @Override
            public byte[] rootCertificate() throws InterruptedException {
                return client.rootCertificate();
            }

            @Override
            public CaClient verify(RootCertificates roots) {
                try {
                    trust.trust(roots);
                    return client;
                } catch (CertificateException e) {
                    throw new CaErrorMapper(manager.toString()).map(e);
                }
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    private CertificateConnections connections() {
        CertificateConnections current = connectionService.get();
        if (current == null) {
            throw SkepException.external(
                    ErrorCodes.UNREACHABLE,
                    "cannot connect to a manager: the connection service is unavailable",
                    "try again",
                    null);
        }
        return current;
    }

    /**
     * Uses a dedicated channel, because a shared channel keeps the certificate that it was opened with, and the given
     * credential may be newer.
     */
    @Override
    public CaClient connect(NodeCredential credential, Endpoint manager) {
        LiveCredentials credentials = new LiveCredentials(credential, clock);
        return new RemoteCaClient(
                connections().as(manager, credentials.keyManager(), credentials.trustManager(peer -> {})), manager);
    }
}
