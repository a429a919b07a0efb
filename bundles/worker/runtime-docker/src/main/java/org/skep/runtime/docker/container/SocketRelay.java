package org.skep.runtime.docker.container;

import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.skep.api.util.ChildProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a separate process that forwards connections to the API socket. A bind mount refers to one specific socket
 * file, which becomes unusable when the listening process exits. Tasks therefore mount the relay's socket, which stays
 * usable while skepd restarts.
 */
public final class SocketRelay {

    private static final Logger LOG = LoggerFactory.getLogger(SocketRelay.class);

    private final Path socket;
    private final Path apiSocket;

    public SocketRelay(Path socket, Path apiSocket) {
        this.socket = socket;
        this.apiSocket = apiSocket;
    }

    public Path socket() {
        return socket;
    }

    /**
     * Starts the relay unless it is already running. Returns false if the relay cannot be started, for example without
     * Perl.
     */
    public synchronized boolean start() {
        if (isListening()) {
            return true;
        }
        try (InputStream script = SocketRelay.class.getResourceAsStream("socket-relay.pl")) {
            String source = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            Process starter =
                    ChildProcess.start(new ProcessBuilder("perl", "-e", source, socket.toString(), apiSocket.toString())
                            .redirectErrorStream(true));
            starter.getOutputStream().close();
            String output = new String(starter.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!isListening()) {
                throw new IOException(output.strip());
            }
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "Cannot start the relay for {}, so tasks that mount it are replaced when skepd restarts: {}",
                    apiSocket,
                    e.getMessage());
            return false;
        }
    }

    /**
     * Whether the relay is running, and was started no later than the given time. The modification time of the socket
     * file is the relay's start time.
     */
    public synchronized boolean hasRunSince(Instant time) {
        try {
            return isListening()
                    && !Files.getLastModifiedTime(socket).toInstant().isAfter(time);
        } catch (IOException e) {
            return false;
        }
    }

    /** Stops the relay by deleting its socket. The relay detects the deletion and exits within a second. */
    public synchronized void stop() {
        try {
            Files.deleteIfExists(socket);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}, so its relay keeps running: {}", socket, e.toString());
        }
    }

    private boolean isListening() {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
