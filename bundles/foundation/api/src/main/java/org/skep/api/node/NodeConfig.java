package org.skep.api.node;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.runtime.GenericResource;

/**
 * The validated configuration of this daemon. Command-line flags override {@code etc/skep.conf}, which overrides the
 * defaults. The launcher registers the configuration as a service.
 *
 * @param version the Skep version
 * @param stateDir the state directory, which exists, is writable and is locked
 * @param hostname the node's name in {@code node ls}
 * @param sshAddress where the SSH shell listens
 * @param runtime which runtime driver to use
 * @param dockerHost the engine's address in the format of {@code DOCKER_HOST}; empty for the local socket
 * @param labels the engine labels of this node
 * @param genericResources the configured generic resources, which override the engine's resources of the same kind
 * @param uiAddress the loopback address of the dashboard
 * @param apiEndpoints the Docker API endpoints, in addition to the socket in the state directory
 * @param backups the settings for scheduled backups; empty if scheduled backups are disabled
 * @param publishAddress the only address on which this node serves published ports and routes, which is an IPv4
 *     loopback address; empty for all addresses
 */
public record NodeConfig(
        String version,
        Path stateDir,
        String hostname,
        InetSocketAddress sshAddress,
        RuntimeChoice runtime,
        Optional<String> dockerHost,
        Map<String, String> labels,
        LogLevel logLevel,
        List<GenericResource> genericResources,
        InetSocketAddress uiAddress,
        ApiEndpoints apiEndpoints,
        Optional<Backups> backups,
        Optional<String> publishAddress) {

    private static final int UI_PORT = 8023;

    public NodeConfig {
        labels = Map.copyOf(labels);
        genericResources = List.copyOf(genericResources);
    }

    /** Publishes ports on all addresses. */
    public NodeConfig(
            String version,
            Path stateDir,
            String hostname,
            InetSocketAddress sshAddress,
            RuntimeChoice runtime,
            Optional<String> dockerHost,
            Map<String, String> labels,
            LogLevel logLevel,
            List<GenericResource> genericResources,
            InetSocketAddress uiAddress,
            ApiEndpoints apiEndpoints,
            Optional<Backups> backups) {
        this(
                version,
                stateDir,
                hostname,
                sshAddress,
                runtime,
                dockerHost,
                labels,
                logLevel,
                genericResources,
                uiAddress,
                apiEndpoints,
                backups,
                Optional.empty());
    }

    /** Uses the defaults for all other settings. */
    public NodeConfig(
            String version,
            Path stateDir,
            String hostname,
            InetSocketAddress sshAddress,
            RuntimeChoice runtime,
            Optional<String> dockerHost,
            Map<String, String> labels,
            LogLevel logLevel) {
        this(
                version,
                stateDir,
                hostname,
                sshAddress,
                runtime,
                dockerHost,
                labels,
                logLevel,
                List.of(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), UI_PORT),
                ApiEndpoints.NONE,
                Optional.empty());
    }

    /**
     * The endpoints at which the Docker API listens.
     *
     * @param sockets the paths of Unix sockets
     * @param addresses the TCP addresses, which always require TLS with client certificates
     * @param group the owner of the sockets, as {@code GROUP} or {@code USER:GROUP}; empty for the daemon's user and
     *     group
     */
    public record ApiEndpoints(List<Path> sockets, List<InetSocketAddress> addresses, Optional<String> group) {

        public static final ApiEndpoints NONE = new ApiEndpoints(List.of(), List.of(), Optional.empty());

        public ApiEndpoints {
            sockets = List.copyOf(sockets);
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The settings for a manager's scheduled backups.
     *
     * @param directory an existing directory for the backup files
     * @param passphrase a file whose first line is the passphrase
     * @param interval the time between backups
     * @param keep how many of this node's backups to retain
     */
    public record Backups(Path directory, Path passphrase, Duration interval, int keep) {}

    /** The runtime driver that runs this node's tasks. */
    public enum RuntimeChoice {
        /** The runtime that this node used before, or Docker on a new node. */
        AUTO,
        DOCKER,
        PROCESS
    }

    /** The level of detail in the daemon's log. */
    public enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }
}
