package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.node.NodeConfig;

/**
 * Finds the directory in which the engine stores its images.
 *
 * @param configured the directory that the node's labels name
 * @param containerdConfig the configuration file of the system's containerd
 */
public record ImageDirectory(Optional<String> configured, Path containerdConfig) {

    private static final String LABEL = "skep.image-dir";
    private static final String CONTAINERD_STORE = "io.containerd.snapshotter.v1";
    private static final String SYSTEM_SOCKET = "/run/containerd/containerd.sock";
    private static final Set<String> SYSTEM_SOCKETS = Set.of(SYSTEM_SOCKET, "/var" + SYSTEM_SOCKET);
    private static final String DEFAULT_CONTAINERD_ROOT = "/var/lib/containerd";
    private static final Pattern ROOT_SETTING = Pattern.compile("root\\s*=\\s*[\"']([^\"']+)[\"'].*");

    public static final ImageDirectory DEFAULT =
            new ImageDirectory(Optional.empty(), Path.of("/etc/containerd/config.toml"));

    public static ImageDirectory of(NodeConfig config) {
        return new ImageDirectory(Optional.ofNullable(config.labels().get(LABEL)), DEFAULT.containerdConfig());
    }

    /** @param info the engine's response to {@code /info} */
    String find(JsonNode info) {
        return configured.orElseGet(() -> isInSystemContainerd(info)
                ? containerdRoot()
                : info.path("DockerRootDir").asText());
    }

    /** Returns the directory of the images, and the engine's directory for containers and volumes. */
    public List<Path> dataDirectories(JsonNode info) {
        return Stream.of(info.path("DockerRootDir").asText(), find(info))
                .filter(directory -> !directory.isEmpty())
                .distinct()
                .map(Path::of)
                .toList();
    }

    /** A containerd that the engine starts itself keeps the images in the engine's data directory. */
    private static boolean isInSystemContainerd(JsonNode info) {
        if (!info.path("DriverStatus").toString().contains(CONTAINERD_STORE)) {
            return false;
        }
        // Older engines report no address. An engine uses the system's containerd if that socket exists.
        String address = info.path("Containerd").path("Address").asText();
        return address.isEmpty() ? Files.exists(Path.of(SYSTEM_SOCKET)) : SYSTEM_SOCKETS.contains(address);
    }

    private String containerdRoot() {
        try {
            return Files.readAllLines(containerdConfig).stream()
                    .map(String::strip)
                    // The settings after the first table belong to plug-ins.
                    .takeWhile(line -> !line.startsWith("["))
                    .map(ROOT_SETTING::matcher)
                    .filter(Matcher::matches)
                    .map(setting -> setting.group(1))
                    .findFirst()
                    .orElse(DEFAULT_CONTAINERD_ROOT);
        } catch (IOException e) {
            // The file is optional.
            return DEFAULT_CONTAINERD_ROOT;
        }
    }
}
