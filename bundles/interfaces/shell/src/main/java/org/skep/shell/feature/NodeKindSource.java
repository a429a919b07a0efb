package org.skep.shell.feature;

/** Reports this node's kind to a remote client that chooses between several hosts. */
public interface NodeKindSource {

    /** The names are sent to the client. */
    enum Kind {
        MANAGER,
        /** A manager that is locked, or has no quorum. */
        IMPAIRED_MANAGER,
        OTHER
    }

    /** Must not block. */
    Kind kind();
}
