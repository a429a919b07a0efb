package org.skep.protocol;

import com.google.protobuf.ByteString;

/** The root certificates that nodes must trust: the current root and, during a rotation, the new root. */
public final class TrustedRoots {

    private static final ByteString NEWLINE = ByteString.copyFromUtf8("\n");

    private TrustedRoots() {}

    /**
     * Returns the certificates as PEM.
     *
     * @param root the cluster's root CA, with or without its keys
     */
    public static ByteString of(RootCA root) {
        ByteString current = root.getCaCert();
        if (!root.hasRootRotation()) {
            return current;
        }
        ByteString separator = current.isEmpty() || current.endsWith(NEWLINE) ? ByteString.EMPTY : NEWLINE;
        return current.concat(separator).concat(root.getRootRotation().getCaCert());
    }
}
