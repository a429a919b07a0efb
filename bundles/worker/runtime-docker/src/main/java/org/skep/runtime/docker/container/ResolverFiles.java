package org.skep.runtime.docker.container;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.EngineSettings;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskFile;
import org.skep.api.runtime.TaskMount;
import org.skep.runtime.docker.client.EngineSettingsReader;

/**
 * Gives a container its own /etc/hosts and /etc/resolv.conf where the engine's files would be wrong. The name of each
 * file starts with the ID of the task that has created the container.
 *
 * @param root the root directory of the engine's host; empty for a remote engine, which has no overlay networks
 * @param onHost maps an owner in a container to the owner on the host
 */
public record ResolverFiles(
        Optional<Path> root, EngineSettings settings, Path directory, UnaryOperator<FileOwner> onHost) {

    public static final ResolverFiles UNCHANGED =
            new ResolverFiles(Optional.empty(), new EngineSettingsReader(), Path.of(""), UnaryOperator.identity());

    private static final String HOSTS = "hosts";
    private static final String RESOLV_CONF = "resolv.conf";

    /** The default of glibc and musl. With an empty list, the engine would apply its default options. */
    private static final String NEUTRAL_OPTION = "attempts:2";

    /** Adapts the host configuration of a container that uses the engine's resolver. */
    void beforeCreation(TaskDescription task, ObjectNode hostConfig) {
        if (root.isEmpty()) {
            return;
        }
        hideNdots(task, hostConfig);
        if (new HostsFile(task, settings).isNeeded()) {
            mount(task, HOSTS, "", hostConfig);
        }
    }

    /** The default host name is the start of the container's ID. A reused container has new addresses. */
    void beforeStart(TaskDescription task, String creatorTaskId, String containerId) {
        if (root.isPresent() && Files.exists(file(creatorTaskId, HOSTS))) {
            write(file(creatorTaskId, HOSTS), new HostsFile(task, settings).content(containerId));
        }
    }

    /** Deletes the files of the selected tasks. */
    public void delete(Predicate<String> taskIds) {
        root.stream()
                .flatMap(any -> Stream.ofNullable(directory.toFile().listFiles()))
                .flatMap(Stream::of)
                .filter(file -> taskIds.test(file.getName().split("\\.", 2)[0]))
                .forEach(File::delete);
    }

    void delete(String taskId) {
        of(taskId).map(Path::toFile).forEach(File::delete);
    }

    /** Lists the files that were created for a task. */
    Stream<Path> of(String taskId) {
        return root.stream()
                .flatMap(any -> Stream.of(HOSTS, RESOLV_CONF))
                .map(name -> file(taskId, name))
                .filter(Files::exists);
    }

    /**
     * With the option {@code ndots}, the engine's resolver does not forward names without a dot to the container's DNS
     * servers, which resolve the names of services. The container gets the option through its own file instead.
     */
    private void hideNdots(TaskDescription task, ObjectNode hostConfig) {
        NameResolution names = task.container().names();
        EngineResolverDefaults defaults =
                new EngineResolverDefaults(settings, root.orElseThrow().resolve("etc/" + RESOLV_CONF));
        List<String> options = names.options().isEmpty() ? defaults.options() : names.options();
        if (names.servers().isEmpty() || options.stream().noneMatch(option -> option.startsWith("ndots"))) {
            return;
        }
        hostConfig.putArray("DnsOptions").add(NEUTRAL_OPTION);
        // As in Docker, "." selects no search domain.
        String search = (names.searchDomains().isEmpty() ? defaults.searchDomains() : names.searchDomains())
                .stream().filter(domain -> !domain.equals(".")).collect(Collectors.joining(" "));
        mount(
                task,
                RESOLV_CONF,
                "nameserver 127.0.0.11\n" + (search.isEmpty() ? "" : "search " + search + "\n") + "options "
                        + String.join(" ", options) + "\n",
                hostConfig);
    }

    /** The task's own mount of the file has precedence. */
    private void mount(TaskDescription task, String name, String content, ObjectNode hostConfig) {
        ContainerConfig container = task.container();
        Path target = Path.of("/etc", name);
        if (Stream.concat(
                        container.mounts().stream(), container.files().stream().map(TaskFile::mount))
                .noneMatch(mount -> Path.of(mount.target()).normalize().equals(target))) {
            Path file = file(task.id(), name);
            write(file, content);
            new MountMapper(new TaskMount(
                            TaskMount.Type.BIND,
                            file.toString(),
                            target.toString(),
                            container.readOnly(),
                            TaskMount.Propagation.RPRIVATE,
                            0,
                            0,
                            false))
                    .addTo(hostConfig);
        }
    }

    private Path file(String taskId, String name) {
        return directory.resolve(taskId + "." + name);
    }

    private void write(Path file, String content) {
        try {
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(
                    Files.writeString(file, content), PosixFilePermissions.fromString("rw-r--r--"));
            if (!settings.values("userns-remap").isEmpty()) {
                FileOwner owner = onHost.apply(new FileOwner(0, 0));
                Files.setAttribute(file, "unix:uid", (int) owner.uid());
                Files.setAttribute(file, "unix:gid", (int) owner.gid());
            }
        } catch (IOException e) {
            throw SkepException.resource("FILE_UNWRITABLE", "cannot write " + file + ": " + IoReasons.of(e), "", e);
        }
    }
}
