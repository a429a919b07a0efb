package org.skep.docker.api.listener;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.file.IoReasons;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.util.Threads;
import org.skep.daemon.Daemon;
import org.skep.http.HttpServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a listener on {@code docker.sock} in the state directory, and on each socket path in {@code --api-addr}. */
@Component(
        service = {},
        immediate = true)
public final class UnixListeners {

    private static final Logger LOG = LoggerFactory.getLogger(UnixListeners.class);

    private static final long RETRY_SECONDS = 5;

    private final List<UnixListener> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService retries = Threads.scheduler("api-socket");

    @Activate
    public UnixListeners(@Reference NodeConfig config, @Reference Daemon daemon, @Reference HttpServer http) {
        // The socket owner from --api-group.
        Optional<String> ownerOption = config.apiEndpoints().group();
        SocketOwner owner;
        try {
            owner = ownerOption.isPresent() ? SocketOwner.parse(ownerOption.get()) : SocketOwner.DAEMON;
        } catch (IOException e) {
            daemon.fail("--api-group: '" + ownerOption.get() + "' cannot own a socket: " + IoReasons.of(e));
            return;
        }
        Path defaultPath = config.stateDir().resolve("docker.sock");
        SocketOwner defaultOwner = ownerOption.isPresent() ? owner : engineSocketOwner(config);
        listen(defaultPath, defaultOwner, http)
                .ifPresent(reason -> LOG.warn(
                        "Cannot serve the Docker API on {} yet: {} (set another address with --api-addr)",
                        defaultPath,
                        reason));
        for (Path path : config.apiEndpoints().sockets()) {
            try {
                listeners.add(new UnixListener(path, owner, http));
            } catch (IOException e) {
                daemon.fail(
                        "cannot listen on " + path + ": " + IoReasons.of(e) + " (set another address with --api-addr)");
            }
        }
    }

    /** Tries again after a failure, because the daemon can start on a full disk. Returns the reason for a failure. */
    private Optional<String> listen(Path path, SocketOwner owner, HttpServer http) {
        try {
            listeners.add(new UnixListener(path, owner, http));
            return Optional.empty();
        } catch (IOException e) {
            if (!retries.isShutdown()) {
                retries.schedule(() -> listen(path, owner, http), RETRY_SECONDS, TimeUnit.SECONDS);
            }
            return Optional.of(IoReasons.of(e));
        }
    }

    /**
     * Returns the group of the Docker Engine's socket. Tasks that mount the engine's socket get Skep's socket instead,
     * so the same group needs access to Skep's socket.
     */
    private static SocketOwner engineSocketOwner(NodeConfig config) {
        EngineAddress engine = EngineAddress.of(config);
        return engine.isLocal() ? SocketOwner.groupOf(Path.of(engine.uri().getPath())) : SocketOwner.DAEMON;
    }

    @Deactivate
    void close() throws InterruptedException {
        retries.shutdownNow();
        retries.awaitTermination(RETRY_SECONDS, TimeUnit.SECONDS);
        for (UnixListener listener : listeners) {
            try {
                listener.close();
            } catch (IOException e) {
                LOG.warn("Cannot close a Unix socket of the Docker API: {}", IoReasons.of(e));
            }
        }
    }
}
