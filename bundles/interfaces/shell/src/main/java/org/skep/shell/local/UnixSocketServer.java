package org.skep.shell.local;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.access.audit.Audit;
import org.skep.access.audit.AuditEvent;
import org.skep.access.users.FileUsers;
import org.skep.access.users.Login;
import org.skep.api.command.Role;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.shell.frames.FrameConnection;
import org.skep.shell.frames.FrameSession;
import org.skep.shell.run.Shell;
import org.skep.shell.session.SessionIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the {@code skep} client on this host through a Unix socket in the state directory. File permissions control
 * access. If the socket cannot be created, for example because the file system does not support sockets, the client
 * uses SSH.
 */
@Component(
        service = {},
        immediate = true)
public final class UnixSocketServer {

    private static final Logger LOG = LoggerFactory.getLogger(UnixSocketServer.class);
    private static final Set<PosixFilePermission> DIRECTORY_PERMISSIONS = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> SOCKET_PERMISSIONS = PosixFilePermissions.fromString("rw-------");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration ACCEPT_RETRY_DELAY = Duration.ofSeconds(1);
    private static final int MAX_CLIENTS = 256;

    /** Linux limits a program's arguments and environment to 6 MiB. */
    private static final int MAX_REQUEST_SIZE = 8 << 20;

    /** The kernel's limit for a socket path in bytes, excluding the terminating NUL. */
    private static final int MAX_PATH_LENGTH = 107;

    private final Shell shell;
    private final Audit audit;
    private final Path historyDirectory;
    private final Path socket;
    /** The reader thread of each connection. */
    private final Map<FrameConnection, Thread> openConnections = new ConcurrentHashMap<>();

    private final Optional<ServerSocketChannel> server;
    private final Thread acceptThread;

    @Activate
    public UnixSocketServer(@Reference NodeConfig config, @Reference Shell shell, @Reference Audit audit) {
        this.shell = shell;
        this.audit = audit;
        historyDirectory = config.stateDir().resolve("history");
        socket = config.stateDir().resolve("shell").resolve("socket");
        server = listen();
        acceptThread = FrameConnection.newDaemonThread("skep-local-accept", () -> server.ifPresent(this::accept));
        acceptThread.start();
    }

    private Optional<ServerSocketChannel> listen() {
        ServerSocketChannel channel = null;
        try {
            Files.createDirectories(socket.getParent(), PosixFilePermissions.asFileAttribute(DIRECTORY_PERMISSIONS));
            Files.setPosixFilePermissions(socket.getParent(), DIRECTORY_PERMISSIONS);
            Files.deleteIfExists(socket);
            channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            bind(channel);
            Files.setPosixFilePermissions(socket, SOCKET_PERMISSIONS);
            return Optional.of(channel);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn("cannot create the socket {}, so skep will use SSH: {}", socket, e.toString());
            close(channel);
            return Optional.empty();
        }
    }

    /** Binds the socket. A path that is too long for the kernel is bound through a temporary symbolic link. */
    private void bind(ServerSocketChannel channel) throws IOException {
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_LENGTH) {
            channel.bind(UnixDomainSocketAddress.of(socket));
            return;
        }
        Path directory = Files.createTempDirectory("skep");
        Path link = directory.resolve("d");
        try {
            Files.createSymbolicLink(link, socket.getParent());
            channel.bind(UnixDomainSocketAddress.of(link.resolve(socket.getFileName())));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(directory);
        }
    }

    private void accept(ServerSocketChannel channel) {
        while (channel.isOpen()) {
            try {
                serve(channel.accept());
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                LOG.warn("cannot accept a client: {} (see LimitNOFILE and TasksMax in skepd.service)", IoReasons.of(e));
                // If file descriptors are exhausted, an immediate retry would fail too.
                LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
            }
        }
    }

    private void serve(SocketChannel client) throws IOException {
        if (openConnections.size() >= MAX_CLIENTS) {
            LOG.warn("rejected a local client: too many clients");
            client.close();
            return;
        }
        String user = client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
        SessionIdentity identity =
                new SessionIdentity(FileUsers.LOCAL, () -> Role.ADMIN, "unix:" + user, Optional.of(Login.builtIn("")));
        FrameConnection connection = new FrameConnection(
                client,
                MAX_REQUEST_SIZE,
                (request, sender, in) -> new FrameSession(
                        shell, audit, historyDirectory.resolve(identity.user()), identity, request, sender, in));
        Thread reader = FrameConnection.newDaemonThread("skep-local-input", () -> {
            auditSessionEvent("login", identity);
            connection.run();
            auditSessionEvent("logout", identity);
            openConnections.remove(connection);
        });
        openConnections.put(connection, reader);
        reader.start();
    }

    private void auditSessionEvent(String event, SessionIdentity identity) {
        audit.record(AuditEvent.session(event, identity.user(), identity.origin(), identity.key(), "ok"));
    }

    private static void close(ServerSocketChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close the local socket", e);
        }
    }

    @Deactivate
    void close() {
        if (server.isEmpty()) {
            return;
        }
        close(server.get());
        try {
            Files.deleteIfExists(socket);
            long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
            acceptThread.join(STOP_TIMEOUT.toMillis());
            Map<FrameConnection, Thread> connections = Map.copyOf(openConnections);
            connections.keySet().forEach(FrameConnection::close);
            for (Map.Entry<FrameConnection, Thread> each : connections.entrySet()) {
                each.getKey().awaitEnd(each.getValue(), Duration.ofNanos(deadline - System.nanoTime()));
            }
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", socket, IoReasons.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
