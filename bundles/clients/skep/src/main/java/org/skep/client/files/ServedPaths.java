package org.skep.client.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.skep.client.terminal.Prompter;

/**
 * Decides which of the user's files the daemon may use. All comparisons use real paths, so a symbolic link grants
 * nothing.
 */
public final class ServedPaths {

    private final NamedCommands commands;
    private final Path workingDirectory;
    private final Path home;
    private final List<Path> allowed;
    private final Prompter prompter;
    private final Set<List<String>> seenCommands = new HashSet<>();
    private final Set<Path> namedFiles = new HashSet<>();
    private final Set<Path> readableFiles = new HashSet<>();
    private final Set<Path> readableTrees = new HashSet<>();
    private final Set<Path> destinations = new HashSet<>();
    private final Set<Path> refused = new HashSet<>();

    /** @param allowed the values of {@code --allow-path} */
    public ServedPaths(
            NamedCommands commands, Path workingDirectory, Path home, List<Path> allowed, Prompter prompter) {
        this.commands = commands;
        this.workingDirectory = workingDirectory;
        this.home = home;
        this.allowed = allowed.stream()
                .map(workingDirectory::resolve)
                .map(ServedPaths::real)
                .toList();
        this.prompter = prompter;
        if (commands.isPrompt()) {
            add(List.of("compose"));
        }
    }

    Path workingDirectory() {
        return workingDirectory;
    }

    /** A directory is read with all its content. */
    void checkRead(Path path) throws IOException {
        Path real = update(path);
        if (!isBelow(real, readableTrees)
                && !((namedFiles.contains(real) || readableFiles.contains(real)) && !Files.isDirectory(real))) {
            confirm(real, Files.isDirectory(real) ? "read all files in" : "read");
            readableTrees.add(real);
        }
    }

    void checkCreate(Path path) throws IOException {
        Path real = update(path);
        if (!namedFiles.contains(real)) {
            confirm(real, "create");
        }
    }

    void checkExtract(Path path) throws IOException {
        Path real = update(path);
        if (!destinations.contains(real)) {
            confirm(real, "write files to");
        }
    }

    /** Completion asks no questions. */
    boolean mayList(Path directory) {
        Path real = update(directory);
        return commands.isPrompt()
                && (real.equals(real(workingDirectory)) || isBelow(real, readableTrees) || isBelow(real, allowed));
    }

    private void confirm(Path path, String action) throws IOException {
        if (isBelow(path, allowed)) {
            return;
        }
        String shown = path.toString().replaceAll("[\\p{Cc}\\p{Cf}]", "?");
        if (refused.contains(path) || !prompter.confirm("The node requests to " + action + " " + shown + ". Allow?")) {
            // A command asks once for each path. At the prompt, the user may repeat the command to change the answer.
            if (!commands.isPrompt()) {
                refused.add(path);
            }
            throw new IOException(shown + " is neither on the command line nor in the project's directory: to permit"
                    + " access, run \"skep --allow-path PATH\" with this path or one of its directories");
        }
    }

    private Path update(Path path) {
        commands.takeIfChanged().stream().filter(seenCommands::add).forEach(this::add);
        return real(path);
    }

    private void add(List<String> words) {
        CommandPaths paths = new CommandPaths(words, workingDirectory, commands.environment());
        paths.files().forEach(file -> namedFiles.add(real(file)));
        paths.composeFiles().forEach(file -> readableFiles.add(real(file)));
        for (Path project : paths.projects()) {
            readableFiles.add(real(project).resolve(".env"));
            // The home directory holds keys and documents, even if a Compose file is there.
            if (!real(home).startsWith(real(project))) {
                readableTrees.add(real(project));
            }
        }
        paths.copySources().forEach(source -> readableTrees.add(real(source)));
        paths.destinations().forEach(destination -> destinations.add(real(destination)));
    }

    private static boolean isBelow(Path path, Iterable<Path> directories) {
        for (Path directory : directories) {
            if (path.startsWith(directory)) {
                return true;
            }
        }
        return false;
    }

    /** Resolves the symbolic links in the part of the path that exists. */
    static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path.getParent() == null ? path : real(path.getParent()).resolve(path.getFileName());
        }
    }
}
