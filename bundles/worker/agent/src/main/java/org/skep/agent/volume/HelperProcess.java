package org.skep.agent.volume;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A program that works on a volume. Closing this object kills the program and its children. */
public final class HelperProcess implements AutoCloseable {
    private final Process process;

    public HelperProcess(ProcessBuilder builder) throws IOException {
        process = builder.start();
    }

    public OutputStream input() {
        return process.getOutputStream();
    }

    public InputStream output() {
        return process.getInputStream();
    }

    /** Reads the standard error to its end, and returns the first line that describes a problem. */
    public String firstError() {
        try (BufferedReader errors = process.errorReader(StandardCharsets.UTF_8)) {
            String first = "";
            for (String line = errors.readLine(); line != null; line = errors.readLine()) {
                first = first.isEmpty() ? line.strip() : first;
            }
            return first;
        } catch (IOException e) {
            return "";
        }
    }

    public int waitFor() throws InterruptedException {
        return process.waitFor();
    }

    @Override
    public void close() {
        // The search for children reads all processes of the host, and an ended process has no children.
        if (!process.isAlive()) {
            return;
        }
        List<ProcessHandle> children = process.descendants().toList();
        process.toHandle().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
