package org.skep.docker.api.listener;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import jdk.net.ExtendedSocketOptions;
import org.skep.access.users.FileUsers;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.HttpServer;
import org.skep.http.SocketConnection;
import org.skep.http.SocketListener;

/**
 * Serves the Docker API on a Unix socket. File permissions control access. Every client acts as the admin user
 * {@code local}, like a client of the {@code skep} command.
 */
final class UnixListener implements AutoCloseable {

    private final HttpServer http;
    private final SocketFile file;
    private final SocketListener listener;

    /** @throws IOException with a message that gives the cause but not the path */
    UnixListener(Path path, SocketOwner owner, HttpServer http) throws IOException {
        this.http = http;
        ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            file = SocketFile.bind(socket, path, owner);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
        listener = new SocketListener("api " + path.getFileName(), socket, this::serve);
    }

    private void serve(SocketChannel client) throws IOException {
        String peerUser =
                client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
        http.serve(new SocketConnection(client), new Caller(FileUsers.LOCAL, () -> Role.ADMIN, "unix:" + peerUser));
    }

    @Override
    public void close() throws IOException {
        try {
            file.delete();
        } finally {
            listener.close();
        }
    }
}
