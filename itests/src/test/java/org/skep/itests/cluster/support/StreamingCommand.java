package org.skep.itests.cluster.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.skep.itests.hosts.VirtualHost;

/** A Skep command that keeps printing output until it is closed. */
public final class StreamingCommand implements AutoCloseable {

    private final Process process;
    private final Path output;
    private final Path errors;

    public StreamingCommand(VirtualHost host, String line) throws IOException {
        output = Files.createTempFile(host.home(), "follow", ".txt");
        errors = Files.createTempFile(host.home(), "errors", ".txt");
        process = new ProcessBuilder(host.command(host.skepd().shell().sshCommand(line)))
                .redirectError(errors.toFile())
                .redirectOutput(output.toFile())
                .start();
    }

    public List<String> lines() {
        return read(output);
    }

    public List<String> errorLines() {
        return read(errors);
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits for a line that contains the supplier's text. Calls the supplier again on each attempt. */
    public void await(Supplier<String> text) {
        SwarmFixture.eventually("the expected line is printed", () -> {
            String expected = text.get();
            return lines().stream().anyMatch(line -> line.contains(expected));
        });
    }

    /** Waits until the command ends, and returns its exit status. */
    public int awaitExit() {
        SwarmFixture.eventually("the command ends", () -> !process.isAlive());
        return process.exitValue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
    }
}
