package org.skep.api.util;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds, starts and kills programs. */
public final class ChildProcess {

    private static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);
    private static final long POLL_MILLIS = 5;

    /** @param output the standard output and the standard error */
    public record Result(int status, String output) {}

    private ChildProcess() {}

    /** Finds a program in the {@code PATH}. */
    public static Optional<Path> find(String name) {
        return find(name, System.getenv().getOrDefault("PATH", ""));
    }

    /** @param searchPath a list of directories, as in {@code PATH} */
    public static Optional<Path> find(String name, String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(file -> file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /**
     * Starts a program. Use this method instead of {@link ProcessBuilder#start}, which takes longer the more memory the
     * daemon has.
     */
    public static Process start(ProcessBuilder builder) throws IOException {
        return CLibrary.CAN_SPAWN ? SpawnedProcess.start(builder) : builder.start();
    }

    /** Runs a program to its end, without input. An interrupt kills the program and its children. */
    public static Result run(String... command) throws IOException, InterruptedException {
        try {
            return run(new ProcessBuilder(command), new byte[0], NO_TIMEOUT);
        } catch (TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Runs a program to its end. A timeout or an interrupt kills the program and its children.
     *
     * @param input the standard input
     */
    public static Result run(ProcessBuilder builder, byte[] input, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        long started = System.nanoTime();
        Process process = start(builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.PIPE));
        try {
            Threads.start("skep-program-input", () -> write(process, input));
            InputStream pipe = process.getInputStream();
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            // A read that waits would not return while the program hangs in the kernel, or has left a daemon.
            while (true) {
                boolean exited = process.waitFor(pipe.available() > 0 ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
                output.write(pipe.readNBytes(pipe.available()));
                if (exited) {
                    return new Result(process.exitValue(), output.toString(UTF_8));
                }
                if (Duration.ofNanos(System.nanoTime() - started).compareTo(timeout) >= 0) {
                    throw new TimeoutException();
                }
            }
        } finally {
            kill(process);
            process.getInputStream().close();
        }
    }

    private static void write(Process process, byte[] input) {
        try (OutputStream standardInput = process.getOutputStream()) {
            standardInput.write(input);
        } catch (IOException _) {
            // The exit status and the output explain why the program stopped reading.
        }
    }

    /**
     * Runs a program, and compares the first version number in the output with a minimum such as {@code 0.14.0}.
     *
     * @return why the program is unusable, if it fails or is too old
     */
    public static Optional<String> checkVersion(Path program, String argument, String minimum)
            throws InterruptedException {
        try {
            Result result = run(program.toString(), argument);
            Matcher version = Pattern.compile("\\d{1,9}\\.\\d{1,9}\\.\\d{1,9}").matcher(result.output());
            if (result.status() != 0) {
                return Optional.of(program + " " + argument + " exits with status " + result.status());
            }
            return version.find() && Arrays.compare(numbers(version.group()), numbers(minimum)) < 0
                    ? Optional.of(program + " has version " + version.group() + ", but " + minimum + " is required")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static int[] numbers(String version) {
        return Stream.of(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    /**
     * Kills a program and its children, unless the program has exited. Does not wait, because a program that hangs in
     * the kernel cannot end. The program's streams close when it exits.
     */
    public static void kill(Process process) {
        // The search for children reads all processes of the host, and an ended process has no children.
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
