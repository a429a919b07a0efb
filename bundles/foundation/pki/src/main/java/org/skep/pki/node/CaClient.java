package org.skep.pki.node;

import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.IssueNodeCertificateResponse;
import org.skep.protocol.NodeCertificateStatusResponse;

/**
 * A client for a manager's CA, connected with the node's current certificate or anonymously.
 *
 * <p>Methods have a timeout and fail with a {@link org.skep.api.SkepException}.
 */
public interface CaClient extends AutoCloseable {

    IssueNodeCertificateResponse issue(IssueNodeCertificateRequest request) throws InterruptedException;

    /** Waits for the certificate's status. On timeout, returns a response without a state, and the caller can retry. */
    NodeCertificateStatusResponse status(String nodeId) throws InterruptedException;

    /** Fetches the swarm's unlock key. Only managers may call this. */
    GetUnlockKeyResponse unlockKey() throws InterruptedException;

    @Override
    void close();
}
