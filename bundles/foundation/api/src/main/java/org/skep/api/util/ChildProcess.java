package org.skep.api.util;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a program to its end. */
public final class ChildProcess {

    /** @param output the standard output and the standard error */
    public record Result(int status, String output) {}

    private ChildProcess() {}

    /**
     * Runs a program, and kills the program and its children after a timeout or an interrupt. The output goes to a
     * private temporary file, because a pipe would block while the program hangs in the kernel or leaves a daemon.
     *
     * @param input the standard input, which is never stored. The timeout starts when the input has been written.
     */
    public static Result run(ProcessBuilder builder, byte[] input, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        Path output = Files.createTempFile("skep-program", ".out");
        try {
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try (OutputStream standardInput = process.getOutputStream()) {
                standardInput.write(input);
            } catch (IOException e) {
                // The exit status and the output explain why the program stopped reading.
            }
            try {
                if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new TimeoutException();
                }
            } finally {
                kill(process);
            }
            return new Result(process.exitValue(), new String(Files.readAllBytes(output), StandardCharsets.UTF_8));
        } finally {
            output.toFile().delete();
        }
    }

    /** Kills a program and its children, unless the program has exited, and closes the program's streams. */
    public static void kill(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }
        process.destroyForcibly();
    }
}
