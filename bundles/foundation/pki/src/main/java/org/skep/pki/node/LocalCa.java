package org.skep.pki.node;

import org.skep.api.node.NodeIdentity;

/** In-process access to the CA, registered while this manager is the leader. */
public interface LocalCa {

    /** Returns a client that acts as this node. */
    CaClient forNode(NodeIdentity self);
}
