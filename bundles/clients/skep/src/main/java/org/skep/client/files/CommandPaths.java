package org.skep.client.files;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The paths that one command refers to. Any word may name a file. Only the commands that use directories name any,
 * because {@code task exec web ls /} must not expose the whole machine.
 */
record CommandPaths(List<String> words, Path workingDirectory, Map<String, String> environment) {

    private static final List<String> DEFAULT_NAMES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");
    private static final String[] COMPOSE_FLAGS_WITH_VALUE = {
        "-f", "--file", "-p", "--project-name", "--project-directory", "--env-file", "--profile", "--index"
    };

    /** The files that the daemon may read or create. */
    List<Path> files() {
        if (isCopy()) {
            // The destination is not readable, because the daemon could first make it a symbolic link.
            return resolve(Flags.values(words, COMPOSE_FLAGS_WITH_VALUE).stream(), List.of(workingDirectory));
        }
        Stream<String> names = words.stream()
                .flatMap(word -> Stream.of(word, word.substring(word.indexOf('=') + 1), word.replaceFirst("^-\\w", "")))
                .flatMap(word -> Stream.concat(Stream.of(word), Stream.of(word.split(","))));
        return resolve(names, baseDirectories());
    }

    /** The directories of the Compose files. */
    List<Path> projects() {
        if (!isCompose() && !isStack()) {
            return List.of();
        }
        List<Path> projects = new ArrayList<>(
                resolve(Flags.values(ownWords(), "--project-directory").stream(), List.of(workingDirectory)));
        composeFiles().forEach(file -> projects.add(file.getParent()));
        if (composeFileNames().isEmpty()) {
            // A .env file can select the Compose files.
            baseDirectories().stream()
                    .filter(directory -> Files.isRegularFile(directory.resolve(".env")))
                    .forEach(projects::add);
        }
        if (composeFileNames().contains("-") || isStack() && words.contains("-")) {
            projects.add(workingDirectory);
        }
        return projects;
    }

    /** The source of {@code compose cp}. */
    List<Path> copySources() {
        return isCopy() ? copyOperand(2) : List.of();
    }

    /** Where the daemon may extract an archive. */
    List<Path> destinations() {
        if (startsWith("plugin", "new")) {
            return resolve(Flags.operands(words).stream().skip(3), List.of(workingDirectory));
        }
        return isCopy() ? copyOperand(3) : List.of();
    }

    private List<Path> copyOperand(int position) {
        return resolve(composeOperands().stream().skip(position).limit(1), List.of(workingDirectory));
    }

    private boolean startsWith(String... prefix) {
        return words.size() >= prefix.length && words.subList(0, prefix.length).equals(List.of(prefix));
    }

    private boolean isStack() {
        return Stream.of("deploy", "up", "diff", "config").anyMatch(command -> startsWith("stack", command));
    }

    private boolean isCompose() {
        return startsWith("compose") || startsWith("docker-compose");
    }

    private List<String> composeOperands() {
        return Flags.operands(words, COMPOSE_FLAGS_WITH_VALUE);
    }

    private boolean isCopy() {
        return isCompose() && composeOperands().indexOf("cp") == 1;
    }

    /** Leaves out the arguments of the subcommands in which {@code -f} has another meaning. */
    private List<String> ownWords() {
        return isCompose()
                ? words.stream()
                        .takeWhile(word -> !word.matches("exec|run|logs|rm"))
                        .toList()
                : words;
    }

    private List<String> composeFileNames() {
        List<String> names = isStack()
                ? Flags.values(words, "-c", "--compose-file").stream()
                        .flatMap(value -> Stream.of(value.split(",")))
                        .toList()
                : Flags.values(ownWords(), "-f", "--file");
        String variable = environment.getOrDefault("COMPOSE_FILE", "");
        String separator = environment.getOrDefault("COMPOSE_PATH_SEPARATOR", File.pathSeparator);
        return names.isEmpty() && !variable.isEmpty() ? List.of(variable.split(Pattern.quote(separator))) : names;
    }

    /** A stack command's operand, or {@code --project-directory}, can replace the working directory. */
    private List<Path> baseDirectories() {
        Stream<String> names = isStack()
                ? Flags.operands(words).stream().skip(2)
                : isCompose() ? Flags.values(ownWords(), "--project-directory").stream() : Stream.empty();
        return Stream.concat(
                        Stream.of(workingDirectory),
                        resolve(names, List.of(workingDirectory)).stream().filter(Files::isDirectory))
                .toList();
    }

    List<Path> composeFiles() {
        if (!isCompose() && !isStack()) {
            return List.of();
        }
        List<String> names = composeFileNames();
        return names.isEmpty()
                ? baseDirectories().stream().flatMap(CommandPaths::defaultFiles).toList()
                : resolve(names.stream(), baseDirectories()).stream()
                        .filter(Files::isRegularFile)
                        .toList();
    }

    /** Returns the files with standard names in the nearest directory that has any. */
    private static Stream<Path> defaultFiles(Path start) {
        return Stream.iterate(start, Objects::nonNull, Path::getParent)
                .filter(directory ->
                        DEFAULT_NAMES.stream().map(directory::resolve).anyMatch(Files::isRegularFile))
                .limit(1)
                .flatMap(directory -> DEFAULT_NAMES.stream()
                        .flatMap(name -> Stream.of(name, name.replace(".", ".override.")))
                        .map(directory::resolve));
    }

    private static List<Path> resolve(Stream<String> names, List<Path> directories) {
        List<Path> paths = new ArrayList<>();
        names.filter(name -> !name.isEmpty()).distinct().forEach(name -> {
            try {
                directories.forEach(
                        directory -> paths.add(directory.resolve(name).normalize()));
            } catch (InvalidPathException e) {
                // The word is not a file name.
            }
        });
        return paths;
    }
}
