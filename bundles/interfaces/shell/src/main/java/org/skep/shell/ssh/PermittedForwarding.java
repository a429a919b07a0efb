package org.skep.shell.ssh;

import java.net.InetSocketAddress;
import org.apache.sshd.common.AttributeRepository.AttributeKey;
import org.apache.sshd.common.session.Session;
import org.apache.sshd.common.util.net.SshdSocketAddress;
import org.apache.sshd.server.forward.StaticDecisionForwardingFilter;

/** Rejects all forwarding, except to the address that a command has permitted for the connection, as {@code ui} does. */
final class PermittedForwarding extends StaticDecisionForwardingFilter {

    private static final AttributeKey<InetSocketAddress> ADDRESS = new AttributeKey<>();

    PermittedForwarding() {
        super(false);
    }

    static void permit(Session connection, InetSocketAddress address) {
        connection.setAttribute(ADDRESS, address);
    }

    @Override
    public boolean canConnect(Type type, SshdSocketAddress address, Session connection) {
        InetSocketAddress permitted = connection.getAttribute(ADDRESS);
        return permitted != null
                && permitted.getAddress().getHostAddress().equals(address.getHostName())
                && permitted.getPort() == address.getPort();
    }
}
