package org.skep.client.ssh;

import java.io.IOException;

/** A host's key has changed or is revoked. The client then tries no other host, so that the user notices. */
public final class HostKeyException extends IOException {

    private static final long serialVersionUID = 1L;

    HostKeyException(String message) {
        super(message);
    }
}
