package org.skep.pki.node;

import org.skep.daemon.Endpoint;

/** Creates CA clients for managers. The caller closes each client. */
interface CaClientFactory {

    /** Connects without a certificate and without verifying the server yet. */
    UnverifiedManager connectAnonymously(Endpoint manager);

    /** Connects to a manager of the credential's swarm. */
    CaClient connect(NodeCredential credential, Endpoint manager);
}
