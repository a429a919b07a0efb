package org.skep.pki.node;

import org.skep.api.SkepException;
import org.skep.protocol.GetUnlockKeyResponse;
import org.skep.protocol.IssueNodeCertificateRequest;
import org.skep.protocol.IssueNodeCertificateResponse;
import org.skep.protocol.NodeCertificateStatusResponse;

/** A CA client that fails after the request was recorded. */
record FailingCaClient(CaClient client, Runnable failed) implements CaClient {

    @Override
    public IssueNodeCertificateResponse issue(IssueNodeCertificateRequest request) throws InterruptedException {
        return client.issue(request);
    }

    @Override
    public NodeCertificateStatusResponse status(String nodeId) {
        failed.run();
        throw SkepException.external("UNREACHABLE", "the connection broke", "", null);
    }

    @Override
    public GetUnlockKeyResponse unlockKey() throws InterruptedException {
        return client.unlockKey();
    }

    @Override
    public void close() {
        client.close();
    }
}
