package org.skep.runtime.docker.container;

import org.skep.runtime.docker.client.EngineSettingsReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.TaskFile;

/**
 * Hides the resolver option {@code ndots} from the engine. With that option, the engine's resolver does not forward names
 * without a dot to the container's DNS servers, which resolve the names of services. The container gets the option
 * through its own resolv.conf instead.
 *
 * @param root the root directory of the engine's host; empty for a remote engine, which has no overlay networks
 * @param directory stores one resolv.conf for each distinct content
 */
public record ResolverOptions(Optional<Path> root, Path directory) {

    public static final ResolverOptions UNCHANGED = new ResolverOptions(Optional.empty(), Path.of(""));

    private static final String FILE = "/etc/resolv.conf";

    /** The default of glibc and musl. With an empty list, the engine would apply its default options. */
    private static final String NEUTRAL_OPTION = "attempts:2";

    public static ResolverOptions of(NodeConfig config) {
        return EngineAddress.of(config).isLocal()
                ? new ResolverOptions(
                        Optional.of(Path.of("/")), config.stateDir().resolve("resolver"))
                : UNCHANGED;
    }

    /** Adapts the host configuration of a container that uses the engine's resolver. */
    void apply(ContainerConfig container, ObjectNode hostConfig) {
        NameResolution names = container.names();
        if (root.isEmpty() || names.servers().isEmpty()) {
            return;
        }
        EngineResolverDefaults defaults = new EngineResolverDefaults(new EngineSettingsReader(root.get()), root.get().resolve("etc/resolv.conf"));
        List<String> options = names.options().isEmpty() ? defaults.options() : names.options();
        if (options.stream().noneMatch(option -> option.startsWith("ndots"))) {
            return;
        }
        hostConfig.putArray("DnsOptions").add(NEUTRAL_OPTION);
        if (!hasOwnFile(container)) {
            Path file =
                    write(names.searchDomains().isEmpty() ? defaults.searchDomains() : names.searchDomains(), options);
            new MountMapper(new TaskFile(file, FILE).mount()).addTo(hostConfig);
        }
    }

    private static boolean hasOwnFile(ContainerConfig container) {
        return Stream.concat(
                        container.mounts().stream(), container.files().stream().map(TaskFile::mount))
                .anyMatch(mount -> Path.of(mount.target()).normalize().equals(Path.of(FILE)));
    }

    private synchronized Path write(List<String> searchDomains, List<String> options) {
        // As in Docker, "." selects no search domain.
        String search =
                searchDomains.stream().filter(domain -> !domain.equals(".")).collect(Collectors.joining(" "));
        byte[] content = ("nameserver 127.0.0.11\n" + (search.isEmpty() ? "" : "search " + search + "\n") + "options "
                        + String.join(" ", options) + "\n")
                .getBytes(StandardCharsets.UTF_8);
        Path file = directory.resolve(UUID.nameUUIDFromBytes(content).toString());
        try {
            if (Files.notExists(file)) {
                Files.createDirectories(directory);
                DurableFile.write(file, content);
            }
            return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        } catch (IOException e) {
            throw SkepException.resource("FILE_UNWRITABLE", "cannot write " + file + ": " + IoReasons.of(e), "", e);
        }
    }
}
