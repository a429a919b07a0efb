package org.skep.runtime.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;

/** The directory of a task. The daemon and the task's supervisor communicate through its files. */
record TaskDirectory(Path path) {

    private static final String RUNNING_FILE = "running";
    private static final String EXIT_FILE = "exit";
    private static final String REASON_FILE = "reason";
    private static final String PORTS_FILE = "ports";

    /**
     * The main process of a task and its supervisor, as recorded at the start. Either process may have exited since.
     */
    record StartedProcesses(ProcessIdentity task, ProcessIdentity supervisor) {}

    /** The working directory of the command, which contains the links to its mounts. */
    Path work() {
        return path.resolve("work");
    }

    Path spec() {
        return path.resolve("spec");
    }

    boolean exists() {
        return Files.isDirectory(path);
    }

    void create() throws IOException {
        Files.createDirectories(path);
        // Other users may traverse the directory to reach the working directory, but cannot list it.
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x--x"));
        Files.createDirectories(work());
    }

    /** Whether the task's command was ever started. */
    boolean hasRun() {
        return Files.exists(path.resolve(RUNNING_FILE));
    }

    Optional<StartedProcesses> startedProcesses() throws IOException {
        Optional<String> text = read(RUNNING_FILE);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        // The three lines are the task process, the supervisor process and the boot ID.
        String[] lines = text.get().split("\n");
        return Optional.of(new StartedProcesses(
                ProcessIdentity.parse(lines[0], lines[2]), ProcessIdentity.parse(lines[1], lines[2])));
    }

    Optional<Integer> exitCode() throws IOException {
        return read(EXIT_FILE).map(text -> Integer.parseInt(text.strip()));
    }

    /** Why the daemon stopped the task, or empty. */
    String reason() throws IOException {
        return read(REASON_FILE).orElse("");
    }

    void reason(String reason) throws IOException {
        write(REASON_FILE, reason);
    }

    Optional<String> ports() throws IOException {
        return read(PORTS_FILE);
    }

    void ports(String ports) throws IOException {
        write(PORTS_FILE, ports);
    }

    /** Log files, oldest first. */
    List<Path> logs() throws IOException {
        List<Path> logs = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "log.*")) {
            files.forEach(logs::add);
        } catch (NoSuchFileException e) {
            return List.of();
        }
        logs.sort(null);
        return logs;
    }

    /** Deletes the directory without following symbolic links. */
    void delete() throws IOException {
        DirectoryTree.delete(path);
    }

    private Optional<String> read(String name) throws IOException {
        try {
            return Optional.of(Files.readString(path.resolve(name)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private void write(String name, String content) throws IOException {
        DurableFile.writeWithoutSync(path.resolve(name), content.getBytes(StandardCharsets.UTF_8));
    }
}
