package org.skep.docker.api.listener;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.skep.http.SocketListener;

/** The file of a Unix socket. Only its owner and group have access, from the moment that the file appears. */
final class SocketFile {

    /** The longest socket path, in bytes, that the JDK accepts. */
    private static final int MAX_PATH_LENGTH = 106;

    private final Path path;

    /** Identifies the file (device and inode), to detect that another process has replaced the file. */
    private final Object fileKey;

    private SocketFile(Path path, Object fileKey) {
        this.path = path;
        this.fileKey = fileKey;
    }

    /**
     * Binds the socket at a temporary path, sets the socket file's owner and mode, and moves the file into place.
     *
     * @throws IOException with a message that gives the cause but not the path
     */
    static SocketFile bind(ServerSocketChannel socket, Path path, SocketOwner owner) throws IOException {
        int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > MAX_PATH_LENGTH) {
            throw new IOException(
                    "the path is " + length + " bytes long, and the limit for a socket is " + MAX_PATH_LENGTH);
        }
        requirePathAvailable(path);
        // Create the parent directory, because a reboot clears /run.
        Files.createDirectories(path.getParent());
        // Bind in a private directory, so that no client can connect before the mode is set.
        // The names are short because the temporary path must also fit the length limit: 46,656 is 36^3, so the random
        // name has at most three characters.
        Path privateDirectory = path.resolveSibling(
                "." + Integer.toString(ThreadLocalRandom.current().nextInt(46_656), 36));
        Path temporary = privateDirectory.resolve("s");
        Files.createDirectory(
                privateDirectory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            socket.bind(UnixDomainSocketAddress.of(temporary), SocketListener.BACKLOG);
            owner.applyTo(temporary);
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-rw----"));
            Object fileKey = fileKey(temporary);
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            return new SocketFile(path, fileKey);
        } finally {
            Files.deleteIfExists(temporary);
            Files.delete(privateDirectory);
        }
    }

    /**
     * Fails if the path is not a socket, or is a socket that a process listens on. Accepts a stale socket that a killed
     * daemon left behind.
     */
    private static void requirePathAvailable(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IOException("the file exists and is not a socket");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.connect(UnixDomainSocketAddress.of(path));
            throw new IOException("another process is listening on the socket");
        } catch (ConnectException e) {
            // The socket is stale.
        }
    }

    private static Object fileKey(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    /** Deletes the file, unless another process has replaced it. */
    void delete() throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && Objects.equals(fileKey(path), fileKey)) {
            Files.delete(path);
        }
    }
}
