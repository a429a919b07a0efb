package org.skep.sandbox.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.skep.protocol.PortConfig;

/**
 * The sandbox of this node.
 *
 * @param exchange the directory through which the nodes and {@code skep-sandbox} exchange files
 * @param runsProcesses whether tasks are processes of the user
 */
public record Sandbox(Path exchange, boolean runsProcesses) {

    static final String START_CONTAINERS = "\"skep-sandbox start --containers\"";
    static final String FILES_HINT = "for the files of your machine, use \"skep-sandbox ssh\" instead of ssh";

    /** Whether the nodes are containers. */
    boolean hasContainers() {
        return Files.exists(exchange.resolve("shares"));
    }

    /** Whether container nodes have this path of the user's machine. */
    boolean shares(Path path) {
        return lines("shares").stream().anyMatch(path.normalize()::startsWith);
    }

    static String shareHint(Path directory) {
        return "to share a directory with the nodes, start a new sandbox with \"--containers --share " + directory
                + "\"";
    }

    /** Whether the sandbox opens the port on localhost. A process opens its port in host mode itself. */
    boolean forwards(PortConfig port) {
        return port.getProtocol() != PortConfig.Protocol.SCTP
                && (port.getPublishMode() == PortConfig.PublishMode.INGRESS
                        || !runsProcesses
                                && port.getPublishedPort() > 0
                                && (port.getHostIp().isEmpty() || hasContainers() && includesLocalhost(port)));
    }

    /** Whether the port responds on localhost, through the sandbox or through the user's engine. */
    boolean isOnLocalhost(PortConfig port) {
        return forwards(port) || !hasContainers() && includesLocalhost(port);
    }

    private static boolean includesLocalhost(PortConfig port) {
        return Set.of("0.0.0.0", "127.0.0.1").contains(port.getHostIp());
    }

    /** Returns the ports that the sandbox has tried to open. */
    List<LocalPort> ports() {
        return lines("ports").stream()
                .map(line -> line.split("\t", 3))
                .map(fields -> new LocalPort(fields[0], fields[1], fields[2]))
                .toList();
    }

    /** Does not use {@code DurableFile}, whose files only root could read. */
    void request(List<LocalPort> ports) throws IOException {
        Path file = Files.write(
                exchange.resolve(UUID.randomUUID() + ".new"),
                ports.stream().map(port -> port.port() + "\t" + port.owner()).toList());
        Files.move(file, exchange.resolve("requested-ports"), StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> lines(String name) {
        try {
            return Files.readAllLines(exchange.resolve(name));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
