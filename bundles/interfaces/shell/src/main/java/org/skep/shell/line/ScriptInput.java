package org.skep.shell.line;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.skep.api.util.RequestMemory;
import org.skep.api.util.Threads;

/**
 * Reads ahead to distinguish a file from a program that sends commands one at a time. Clients send both in the same way,
 * but only a file ends without a pause. Closing this stream leaves the source open.
 */
public final class ScriptInput extends InputStream {

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final int MAX_FILE_BYTES = 8 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    /** Smaller chunks do not extend the time, so that a program that sends a command each second is not delayed forever. */
    private static final int MIN_FILE_CHUNK_BYTES = 4096;

    private final InputStream source;
    private ByteArrayInputStream buffered = new ByteArrayInputStream(new byte[0]);
    private volatile Optional<FutureTask<byte[]>> pendingRead = Optional.empty();

    public ScriptInput(InputStream source) {
        this.source = source;
    }

    /**
     * Returns the whole input if the input is a file. Call this before any read. The stream still returns all bytes.
     *
     * @param mayBeFile tests the bytes that arrive first
     */
    public Optional<byte[]> peekFile(Predicate<byte[]> mayBeFile) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        byte[] chunk = readChunk();
        content.writeBytes(chunk);
        boolean accepted = mayBeFile.test(chunk);
        long deadline = System.nanoTime() + MAX_PAUSE.toNanos();
        while (accepted && chunk.length > 0 && content.size() <= MAX_FILE_BYTES) {
            pendingRead = Optional.of(new FutureTask<>(this::readChunk));
            Threads.create("skep-script-input", pendingRead.get()).start();
            Optional<byte[]> next = awaitRead(deadline - System.nanoTime());
            if (next.isEmpty()) {
                break;
            }
            chunk = next.get();
            // The buffer doubles its size, and is then copied.
            RequestMemory.current().reserve(3L * chunk.length);
            content.writeBytes(chunk);
            if (chunk.length >= MIN_FILE_CHUNK_BYTES) {
                deadline = System.nanoTime() + MAX_PAUSE.toNanos();
            }
        }
        byte[] bytes = content.toByteArray();
        buffered = new ByteArrayInputStream(bytes);
        return accepted && chunk.length == 0 ? Optional.of(bytes) : Optional.empty();
    }

    /** Returns no bytes at the end of the input. */
    private byte[] readChunk() throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        return Arrays.copyOf(chunk, Math.max(0, source.read(chunk)));
    }

    private Optional<byte[]> awaitRead(long timeoutNanos) throws IOException {
        try {
            byte[] chunk = pendingRead.orElseThrow().get(timeoutNanos, TimeUnit.NANOSECONDS);
            pendingRead = Optional.empty();
            return Optional.of(chunk);
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    @Override
    public int read() throws IOException {
        return current().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        return current().read(bytes, offset, length);
    }

    private InputStream current() throws IOException {
        if (buffered.available() == 0 && pendingRead.isPresent()) {
            buffered = new ByteArrayInputStream(awaitRead(Long.MAX_VALUE).orElseThrow());
        }
        return buffered.available() > 0 ? buffered : source;
    }

    @Override
    public void close() {
        pendingRead.ifPresent(read -> read.cancel(true));
    }
}
