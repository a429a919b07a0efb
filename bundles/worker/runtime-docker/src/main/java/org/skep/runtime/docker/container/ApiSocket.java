package org.skep.runtime.docker.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.TaskMount;

/**
 * Replaces a bind mount of the engine's socket with Skep's Docker API socket. Swarm management tools mount the engine's
 * socket, but only Skep's API serves both the swarm and the engine.
 *
 * @param engine the engine's socket; empty to leave mounts unchanged
 * @param api Skep's Docker API socket
 * @param relay forwards connections to {@code api}; tasks mount the relay's socket, which survives a skepd restart
 */
public record ApiSocket(Optional<Path> engine, Path api, SocketRelay relay) {

    public ApiSocket(Optional<Path> engine, Path api) {
        this(engine, api, new SocketRelay(api.resolveSibling("tasks.sock"), api));
    }

    public static final ApiSocket NONE = new ApiSocket(Optional.empty(), Path.of(""));

    public static ApiSocket of(NodeConfig config) {
        EngineAddress engine = EngineAddress.of(config);
        return engine.isLocal()
                ? new ApiSocket(
                        Optional.of(Path.of(engine.uri().getPath())),
                        config.stateDir().resolve("docker.sock"))
                : NONE;
    }

    /**
     * Returns a mount of Skep's socket if the given mount is a bind mount of the engine's socket. Returns any other
     * mount unchanged.
     */
    TaskMount substitute(TaskMount mount) {
        return mount.type() == TaskMount.Type.BIND && isEngineSocket(mount.source()) && Files.exists(api)
                ? new TaskMount(
                        TaskMount.Type.BIND,
                        (relay.start() ? relay.socket() : api).toString(),
                        mount.target(),
                        mount.readOnly(),
                        mount.propagation(),
                        0,
                        0,
                        false)
                : mount;
    }

    /**
     * Starts the relay if a stopped container mounts the relay's socket. After a reboot, the socket file exists but no
     * process listens on it.
     *
     * @return false if the container needs the relay and the relay cannot be started
     */
    boolean prepareRestart(ContainerSnapshot container) {
        return !container.hasMounted(relay.socket().toString()) || relay.start();
    }

    private boolean isEngineSocket(String source) {
        try {
            return engine.isPresent() && Files.isSameFile(Path.of(source), engine.get());
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a container that started before this daemon has mounted a socket on which no process listens any more. */
    boolean hasDeadSocket(ContainerSnapshot container) {
        return engine.isPresent()
                && (container.hasMounted(api.toString())
                        || container.hasMounted(relay.socket().toString())
                                && !relay.hasRunSince(container.startedAt()));
    }
}
