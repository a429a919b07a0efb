package org.skep.api.check;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.skep.api.util.Threads;

/** An installed program that a check asks for its version or status. */
public record Program(Path file) {

    /** Finds a program in the daemon's {@code PATH}. */
    public static Optional<Program> find(String name) {
        return find(name, System.getenv().getOrDefault("PATH", ""));
    }

    /** @param searchPath directories, separated by colons */
    public static Optional<Program> find(String name, String searchPath) {
        return Stream.of(searchPath.split(":"))
                .map(directory -> Path.of(directory, name))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst()
                .map(Program::new);
    }

    /** @param output the standard output and the standard error */
    public record Result(int status, String output) {}

    /** Runs the program without input. An interrupt kills the program. */
    public Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(file.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        // A read from a pipe cannot be interrupted, and a file would fail on a full disk.
        FutureTask<byte[]> output = new FutureTask<>(process.getInputStream()::readAllBytes);
        try {
            process.getOutputStream().close();
            Threads.start("skep-program-output", output);
            return new Result(process.waitFor(), new String(output.get(), StandardCharsets.UTF_8));
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of " + file, e.getCause());
        } finally {
            ChildProcess.kill(process);
        }
    }

    /**
     * Runs the program, and compares the first version number in the output with a minimum such as {@code 0.14.0}.
     *
     * @return why the program is unusable, if it fails or is too old
     */
    public Optional<String> checkVersion(String argument, String minimum) throws InterruptedException {
        try {
            Result result = run(argument);
            Matcher version = Pattern.compile("\\d{1,9}\\.\\d{1,9}\\.\\d{1,9}").matcher(result.output());
            if (result.status() != 0) {
                return Optional.of(file + " " + argument + " exits with status " + result.status());
            }
            return version.find() && Arrays.compare(numbers(version.group()), numbers(minimum)) < 0
                    ? Optional.of(file + " has version " + version.group() + ", but " + minimum + " is required")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot run " + file + ": " + IoReasons.of(e));
        }
    }

    private static int[] numbers(String version) {
        return Stream.of(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}
