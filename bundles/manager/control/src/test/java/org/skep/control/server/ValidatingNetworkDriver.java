package org.skep.control.server;

import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;

/** A driver that rejects the option {@code bad}. Only {@code validate} may be called. */
final class ValidatingNetworkDriver implements NetworkDriver {
    @Override
    public void validate(NetworkDescription network) {
        if (network.options().containsKey("bad")) {
            throw SkepException.user("INVALID_OPTION", "unknown option bad", "");
        }
    }

    @Override
    public String ensure(NetworkDescription network) {
        throw new AssertionError("control must not make networks");
    }

    @Override
    public void release(NetworkDescription network) {
        throw new AssertionError("control must not release networks");
    }
}
