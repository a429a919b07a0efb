package org.skep.api.util;

import static org.skep.api.util.PosixSpawn.STDERR;
import static org.skep.api.util.PosixSpawn.STDIN;
import static org.skep.api.util.PosixSpawn.STDOUT;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A program that {@link PosixSpawn} has started. Behaves like a process from {@link ProcessBuilder#start}. */
final class SpawnedProcess extends Process {

    private static final int UNKNOWN_STATUS = -1;

    private final OutputStream input;
    private final ProgramOutput output;
    private final ProgramOutput errors;
    private final int pid;
    private final Optional<ProcessHandle> handle;
    private final CountDownLatch exited = new CountDownLatch(1);
    private final CompletableFuture<Process> exit = new CompletableFuture<>();
    private volatile int status = UNKNOWN_STATUS;

    private SpawnedProcess(int pid, OutputStream input, ProgramOutput output, ProgramOutput errors) {
        this.pid = pid;
        this.handle = ProcessHandle.of(pid);
        this.input = input;
        this.output = output;
        this.errors = errors;
    }

    static Process start(ProcessBuilder builder) throws IOException {
        List<Closeable> streams = new ArrayList<>();
        try (PosixSpawn spawn = new PosixSpawn()) {
            var input = new BufferedOutputStream(new FileOutputStream(spawn.connect(STDIN, builder.redirectInput())));
            streams.add(input);
            var output = new ProgramOutput(spawn.connect(STDOUT, builder.redirectOutput()));
            streams.add(output);
            var errors = new ProgramOutput(
                    builder.redirectErrorStream()
                            ? spawn.mergeErrors()
                            : spawn.connect(STDERR, builder.redirectError()));
            streams.add(errors);
            SpawnedProcess process = new SpawnedProcess(spawn.start(builder), input, output, errors);
            Threads.start("skep-program-exit", process::reap);
            return process;
        } catch (IOException e) {
            closeAll(streams);
            String directory = builder.directory() == null ? "" : " in " + builder.directory();
            // The error does not say whether it concerns the program, the directory or a file.
            String files = Stream.of(builder.redirectInput(), builder.redirectOutput(), builder.redirectError())
                    .map(ProcessBuilder.Redirect::file)
                    .filter(file -> file != null && !file.equals(ProcessBuilder.Redirect.DISCARD.file()))
                    .map(file -> " with " + file)
                    .collect(Collectors.joining());
            throw new IOException(
                    "cannot run " + builder.command().getFirst() + directory + files + ": " + e.getMessage(), e);
        }
    }

    private void reap() {
        try {
            status = PosixSpawn.awaitExit(pid);
        } catch (IOException _) {
            // Native code of a library has taken the status.
        } finally {
            exited.countDown();
        }
        exit.completeAsync(() -> this);
        closeAll(List.of(output::releasePipe, errors::releasePipe, input));
    }

    private static void closeAll(List<Closeable> streams) {
        for (Closeable stream : streams) {
            try {
                stream.close();
            } catch (IOException _) {
                // The program has not read all of its input, or the caller has closed the stream.
            }
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return input;
    }

    @Override
    public InputStream getInputStream() {
        return output;
    }

    @Override
    public InputStream getErrorStream() {
        return errors;
    }

    @Override
    public int waitFor() throws InterruptedException {
        if (isAlive()) {
            exited.await();
        }
        return status;
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return !isAlive() || exited.await(timeout, unit);
    }

    @Override
    public CompletableFuture<Process> onExit() {
        return exit.copy();
    }

    @Override
    public boolean isAlive() {
        return exited.getCount() > 0;
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("process " + pid + " has not exited");
        }
        return status;
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public ProcessHandle toHandle() {
        return handle.orElseThrow(() -> new UnsupportedOperationException("/proc does not list process " + pid));
    }

    @Override
    public boolean supportsNormalTermination() {
        return true;
    }

    @Override
    public void destroy() {
        handle.ifPresent(ProcessHandle::destroy);
        closeAll(List.of(input, output, errors));
    }

    @Override
    public Process destroyForcibly() {
        handle.ifPresent(ProcessHandle::destroyForcibly);
        closeAll(List.of(input, output, errors));
        return this;
    }

    /** The standard output or the standard error of the program. */
    private static final class ProgramOutput extends BufferedInputStream {

        ProgramOutput(File pipe) throws IOException {
            super(new FileInputStream(pipe));
        }

        /** Keeps the unread output in memory, so that a caller need not close the stream of an ended program. */
        synchronized void releasePipe() throws IOException {
            try (InputStream pipe = in) {
                if (pipe != null) {
                    byte[] rest = new byte[pipe.available()];
                    in = new ByteArrayInputStream(rest, 0, pipe.readNBytes(rest, 0, rest.length));
                }
            }
        }
    }
}
