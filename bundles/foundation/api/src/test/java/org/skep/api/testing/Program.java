package org.skep.api.testing;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An installed program that a test runs. Tests declare their programs with {@link Requires}. */
public record Program(Path path) {

    private static final Pattern VERSION = Pattern.compile("\\d+(\\.\\d+)+");
    private static final String TIMEOUT = "60s";

    /** Returns the absolute path of a program that must be on the {@code PATH}. */
    public static String pathOf(String name) {
        return find(name)
                .orElseThrow(() -> new AssertionError(name + " is not on the PATH: add @Requires to the test"))
                .path()
                .toString();
    }

    static Optional<Program> find(String name) {
        return find(name, System.getenv().getOrDefault("PATH", ""));
    }

    static Optional<Program> find(String name, String searchPath) {
        return Stream.of(searchPath.split(":"))
                .map(directory -> Path.of(directory, name).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .map(Program::new);
    }

    /** Whether the program prints at least this version. A development build without a number counts as new. */
    boolean isAtLeast(String minimum, String versionArgument) {
        return output(versionArgument)
                .filter(text -> VERSION.matcher(text)
                        .results()
                        .limit(1)
                        .allMatch(found -> Version.parse(found.group()).compareTo(Version.parse(minimum)) >= 0))
                .isPresent();
    }

    /** Runs the program, and returns its output unless the program fails or hangs. */
    Optional<String> output(String... arguments) {
        List<String> command = new ArrayList<>(List.of("timeout", TIMEOUT, path.toString()));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException e) {
            throw new AssertionError("cannot run " + command, e);
        }
    }
}
