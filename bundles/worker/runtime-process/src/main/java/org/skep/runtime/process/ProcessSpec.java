package org.skep.runtime.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskFile;
import org.skep.api.runtime.TaskMount;

/**
 * Builds the environment of a task's process, and writes the environment to the {@code spec} file.
 * <ul>
 * <li>The process starts in the directory {@code work} below the task directory, unless {@code --workdir} is set. An
 * absolute {@code --workdir} is resolved below {@code work} if the resulting directory exists, which is the case for a
 * mount target. Otherwise {@code --workdir} is a host path.
 * <li>A process sees the host's file system, so a mount cannot appear at the target path. Instead, each mount is a
 * symbolic link below {@code work} ({@code /data} becomes {@code work/data}), and {@code SKEP_MOUNT_DATA} holds the
 * absolute path of the link. Secrets and configs are linked too; {@code SKEP_FILE_RUN_SECRETS_DB} holds the host path
 * of {@code /run/secrets/db}.
 * <li>{@code SKEP_PORT_8080} holds the host port for target port 8080 ({@code SKEP_PORT_53_UDP} for UDP), and
 * {@code PORT} holds the first host port. The task must listen on those ports, at {@code SKEP_PUBLISH_ADDR} if
 * that variable is set.
 * <li>{@code SKEP_TASK_ID}, {@code SKEP_TASK_NAME} and {@code SKEP_SERVICE_NAME} identify the task. Only {@code PATH}
 * and {@link #INHERITED_VARIABLES} are inherited from the daemon. The service's variables override all of these variables.
 * </ul>
 */
final class ProcessSpec {

    private static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** skep-sandbox finds all processes of a node by the second variable. */
    private static final List<String> INHERITED_VARIABLES = List.of("LANG", "SKEP_SANDBOX_NODE");

    private final TaskDescription task;
    private final TaskDirectory directory;

    ProcessSpec(TaskDescription task, TaskDirectory directory) {
        this.task = task;
        this.directory = directory;
    }

    /** Links every mount, secret and config into the working directory. */
    void linkMounts() throws IOException {
        for (TaskFile file : task.container().files()) {
            createSymlink(linkPath(file.target()), file.source());
        }
        for (TaskMount mount : task.container().mounts()) {
            Path source = Path.of(mount.source());
            if (mount.binding().createSource()) {
                Files.createDirectories(source);
            }
            if (!Files.exists(source)) {
                throw SkepException.user(
                        "BIND_SOURCE_MISSING", "bind source path does not exist: " + mount.source(), "");
            }
            createSymlink(linkPath(mount.target()), source);
        }
    }

    private static void createSymlink(Path link, Path source) throws IOException {
        Files.createDirectories(link.getParent());
        if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(link, source);
        }
    }

    /** Writes the {@code spec} file for the supervisor. */
    void write(List<PublishedPort> ports, Optional<String> publishAddress, Optional<Path> cgroup, LogSize logSize)
            throws IOException {
        ContainerConfig container = task.container();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        container.program().forEach(word -> put(out, "arg", word));
        container.args().forEach(word -> put(out, "arg", word));
        environment(ports, publishAddress).forEach((name, value) -> {
            // The spec file is on a disk, so task.pl reads a secret from the tmpfs.
            String secretFile = task.labels().get(ContainerLabels.SECRET_VARIABLE + name);
            put(out, secretFile == null ? "env" : "envfile", name + "=" + (secretFile == null ? value : secretFile));
        });
        put(out, "cwd", workdir().toString());
        // "own" names the directories that task.pl chowns to the task's user.
        put(out, "own", directory.work().toString());
        container.files().stream()
                .map(file -> file.source().getParent().toString())
                .distinct()
                .forEach(fileDirectory -> put(out, "own", fileDirectory));
        put(out, "user", container.user().isEmpty() && !container.groups().isEmpty() ? "0" : container.user());
        container.groups().forEach(group -> put(out, "group", group));
        if (container.kernel().oomScoreAdj() != 0) {
            put(out, "oom", Integer.toString(container.kernel().oomScoreAdj()));
        }
        cgroup.ifPresent(group -> put(out, "cgroup", group.toString()));
        put(out, "logmax", Long.toString(logSize.bytesPerFile()));
        put(out, "logfiles", Integer.toString(logSize.files()));
        // Only the owner may read the file, because the environment may hold secrets.
        Files.deleteIfExists(directory.spec());
        Files.createFile(
                directory.spec(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(directory.spec(), out.toByteArray(), StandardOpenOption.WRITE);
    }

    /** The log rotation limits. */
    record LogSize(long bytesPerFile, int files) {}

    private Map<String, String> environment(List<PublishedPort> ports, Optional<String> publishAddress) {
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("PATH", System.getenv().getOrDefault("PATH", DEFAULT_PATH));
        for (String name : INHERITED_VARIABLES) {
            Optional.ofNullable(System.getenv(name)).ifPresent(value -> environment.put(name, value));
        }
        publishAddress.ifPresent(address -> environment.put("SKEP_PUBLISH_ADDR", address));
        environment.put("SKEP_TASK_ID", task.id());
        environment.put("SKEP_TASK_NAME", task.name());
        environment.put("SKEP_SERVICE_NAME", task.serviceName());
        for (TaskMount mount : task.container().mounts()) {
            environment.put(
                    "SKEP_MOUNT_" + toVariableSuffix(mount.target()),
                    linkPath(mount.target()).toString());
        }
        for (TaskFile file : task.container().files()) {
            // Use the source, not the link, because the task's user may be unable to reach the working directory.
            environment.put(
                    "SKEP_FILE_" + toVariableSuffix(file.target()),
                    file.source().toString());
        }
        for (PublishedPort port : ports) {
            String suffix = port.protocol() == PublishedPort.Protocol.TCP
                    ? ""
                    : "_" + port.protocol().name();
            environment.put("SKEP_PORT_" + port.target() + suffix, Integer.toString(port.published()));
            environment.putIfAbsent("PORT", Integer.toString(port.published()));
        }
        for (String assignment : task.container().env()) {
            int equals = assignment.indexOf('=');
            if (equals > 0) {
                environment.put(assignment.substring(0, equals), assignment.substring(equals + 1));
            } else if (equals < 0) {
                // As in a container, a name without a value unsets the variable.
                environment.remove(assignment);
            }
        }
        return environment;
    }

    private Path linkPath(String target) {
        return directory.work().resolve(ProcessTaskValidator.relative(target));
    }

    private Path workdir() {
        String requested = task.container().workdir();
        return requested.isEmpty() ? directory.work() : directory(requested);
    }

    /** Resolves a working directory to a host path, as the class comment describes. */
    Path directory(String path) {
        Path inWorkDirectory = directory.work().resolve(ProcessTaskValidator.relative(path));
        if (!Path.of(path).isAbsolute() || Files.isDirectory(inWorkDirectory)) {
            return inWorkDirectory;
        }
        return Path.of(path);
    }

    private static String toVariableSuffix(String target) {
        List<String> words = new ArrayList<>();
        ProcessTaskValidator.relative(target)
                .forEach(name ->
                        words.add(name.toString().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_")));
        return String.join("_", words);
    }

    static void put(ByteArrayOutputStream out, String key, String value) {
        if (value.indexOf('\0') >= 0) {
            throw SkepException.user(
                    "NUL_IN_SPEC", "the arguments and environment of a process cannot contain a NUL character", "");
        }
        out.writeBytes((key + "=" + value).getBytes(StandardCharsets.UTF_8));
        out.write(0);
    }
}
