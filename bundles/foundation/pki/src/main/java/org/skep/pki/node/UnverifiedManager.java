package org.skep.pki.node;

import org.skep.api.SkepException;
import org.skep.pki.x509.RootCertificates;

/** An anonymous connection to a manager whose certificate has not been verified yet. */
interface UnverifiedManager extends AutoCloseable {

    /**
     * Fetches the swarm's root certificates.
     *
     * @return PEM that the caller must verify before trusting it
     * @throws SkepException {@code UNREACHABLE}
     */
    byte[] rootCertificate() throws InterruptedException;

    /**
     * Verifies the manager, and returns a client on the same connection.
     *
     * @return a client that is closed with this object
     * @throws SkepException {@code UNREACHABLE} if the manager's certificate was not issued under these roots
     */
    CaClient verify(RootCertificates roots);

    @Override
    void close();
}
