package org.skep.raft.net;

import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;

/**
 * The JGroups transport for Raft. It sends only over existing connections and drops other messages, so that a sender
 * never blocks on an unresponsive host. Only {@link #dial} opens connections.
 */
final class RaftTcpTransport extends TCP {

    private final RaftTlsSocketFactory sockets;
    private final Consumer<Address> onClosed;

    /** @param onClosed called with the peer's address when a connection closes */
    RaftTcpTransport(RaftTlsSocketFactory sockets, Consumer<Address> onClosed) {
        this.sockets = sockets;
        this.onClosed = onClosed;
        setSocketFactory(sockets);
    }

    @Override
    public void start() throws Exception {
        super.start();
        srv.log(QuietLog.of(log));
    }

    boolean isConnected(Address to) {
        return to != null && srv != null && srv.connectionEstablishedTo(to);
    }

    /** Connects if necessary, and returns after the TLS handshake. */
    void dial(IpAddress to) throws Exception {
        srv.getConnection(to);
    }

    void disconnect(Address to) {
        srv.closeConnection(to);
    }

    /**
     * Sends over an existing connection. The connections are searched directly, because JGroups' own lookup would
     * reconnect synchronously if the connection has just closed.
     */
    @Override
    public void send(Address dest, byte[] data, int offset, int length) {
        srv.forAllConnections((to, connection) -> {
            if (to.equals(dest)) {
                sendOn(connection, data, offset, length);
            }
        });
    }

    private void sendOn(Connection connection, byte[] data, int offset, int length) {
        try {
            connection.send(data, offset, length);
        } catch (Exception e) {
            log.debug("dropped a message to %s: %s", connection.peerAddress(), e);
        }
    }

    /** Accepts physical addresses, because a dialing peer does not have this manager's logical address yet. */
    @Override
    public boolean unicastDestMismatch(Address dest) {
        return !(dest instanceof PhysicalAddress) && super.unicastDestMismatch(dest);
    }

    @Override
    public void connectionClosed(Connection connection) {
        onClosed.accept(connection.peerAddress());
    }

    @Override
    public void stop() {
        sockets.shutDown();
        super.stop();
    }

    @Override
    public void destroy() {
        super.destroy();
        sockets.awaitTermination();
    }

    @Override
    protected void handleDisconnect() {
        sockets.shutDown();
        super.handleDisconnect();
    }
}
