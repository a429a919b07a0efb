package org.skep.docker.api.listener;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.RoleWatcher;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.HttpServer;
import org.skep.http.SocketListener;
import org.skep.http.TlsConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the Docker API on a TCP port. Requires TLS and a client certificate. */
final class TlsListener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TlsListener.class);
    private static final int HANDSHAKE_TIMEOUT_SECONDS = 10;
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private final ServerCertificateCache certificates;
    private final NodeUsers users;
    private final HttpServer http;
    private final ScheduledExecutorService timer;
    private final SocketListener listener;
    private final int port;

    TlsListener(
            InetSocketAddress address,
            ServerCertificateCache certificates,
            NodeUsers users,
            HttpServer http,
            ScheduledExecutorService timer)
            throws IOException {
        this.certificates = certificates;
        this.users = users;
        this.http = http;
        this.timer = timer;
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.bind(address, SocketListener.BACKLOG);
            port = socket.socket().getLocalPort();
            // Issue the certificate now, so that a failure is reported at startup instead of at the first connection.
            certificates.contextFor(socket.socket().getInetAddress());
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
        listener = new SocketListener("api " + port, socket, this::serve);
    }

    int port() {
        return port;
    }

    private void serve(SocketChannel channel) throws IOException {
        Socket tcpSocket = channel.socket();
        tcpSocket.setTcpNoDelay(true);
        tcpSocket.setKeepAlive(true);
        SSLSocket socket = (SSLSocket) certificates
                .contextFor(tcpSocket.getLocalAddress())
                .getSocketFactory()
                .createSocket(tcpSocket, null, true);
        socket.setEnabledProtocols(PROTOCOLS);
        socket.setNeedClientAuth(true);
        ScheduledFuture<?> timeout =
                timer.schedule(() -> closeQuietly(channel), HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        try {
            socket.startHandshake();
        } finally {
            timeout.cancel(false);
        }
        X509Certificate certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        String user = certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
        String remoteAddress = tcpSocket.getInetAddress().getHostAddress() + ":" + tcpSocket.getPort();
        Caller caller =
                new Caller(user, () -> role(user, certificate), remoteAddress, users.swarmKeyIds(user, certificate));
        Future<?> watcher = RoleWatcher.start(caller.role(), timer, () -> closeQuietly(channel));
        try {
            http.serve(new TlsConnection(socket, channel), caller);
        } finally {
            watcher.cancel(false);
        }
    }

    /** Runs for every request, so removing a user or revoking a certificate takes effect immediately. */
    private Role role(String user, X509Certificate certificate) {
        return users.role(user, certificate)
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED,
                        "user '" + user + "' may not use this node with this certificate",
                        ""));
    }

    private static void closeQuietly(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a connection", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
