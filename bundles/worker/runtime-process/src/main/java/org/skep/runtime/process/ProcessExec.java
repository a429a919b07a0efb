package org.skep.runtime.process;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecSink;
import org.skep.api.runtime.LogSink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A command that the helper script {@code exec.pl} runs inside a task. A dedicated thread reads the command's output
 * until the command ends.
 *
 * <p>Both directions use frames that consist of a type byte, a length and the content. The helper receives {@code s}
 * (specification), {@code i} (input), {@code e} (end of input) and {@code r} (resize). The helper sends {@code o}
 * (stdout), {@code e} (stderr) and {@code x} (exit code); any other type carries an error message.
 */
final class ProcessExec implements Exec {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessExec.class);
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int MAX_INPUT_CHUNK_BYTES = 32 * 1024;

    private final Process helper;
    private final ExecSink sink;
    private final Consumer<ProcessExec> onClosed;
    private final DataOutputStream helperInput;
    private final Thread thread = new Thread(this::run, "process-exec");
    private final ReentrantLock writeLock = new ReentrantLock();
    private final AtomicBoolean finished = new AtomicBoolean();
    private volatile String pendingSize = "";

    ProcessExec(Process helper, ExecSink sink, Consumer<ProcessExec> onClosed) {
        this.helper = helper;
        this.sink = sink;
        this.onClosed = onClosed;
        this.helperInput = new DataOutputStream(helper.getOutputStream());
        thread.setDaemon(true);
    }

    /** @param spec the command's settings, in the format of a task's {@code spec} file */
    void start(byte[] spec) {
        write('s', spec);
        thread.start();
    }

    private void run() {
        try (DataInputStream in = new DataInputStream(helper.getInputStream())) {
            while (readFrame((char) in.readByte(), in.readInt(), in)) {
                LOG.trace("read an output frame");
            }
        } catch (IOException e) {
            fail("the connection to the command was lost");
        } catch (RuntimeException e) {
            LOG.warn("unexpected error while running a command in a task", e);
            fail("unexpected error in the process runtime: " + e.getMessage());
        } finally {
            helper.destroy();
            onClosed.accept(this);
        }
    }

    /** @return whether more frames follow */
    private boolean readFrame(char type, int length, DataInputStream in) throws IOException {
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("invalid frame length");
        }
        byte[] content = in.readNBytes(length);
        switch (type) {
            case 'o' -> onOutput(LogSink.Stream.STDOUT, content);
            case 'e' -> onOutput(LogSink.Stream.STDERR, content);
            case 'x' -> {
                if (finished.compareAndSet(false, true)) {
                    sink.ended(Integer.parseInt(text(content)));
                }
            }
            default -> fail(text(content));
        }
        return type == 'o' || type == 'e';
    }

    private void onOutput(LogSink.Stream stream, byte[] data) {
        if (!finished.get()) {
            sink.output(stream, data);
        }
    }

    private void fail(String problem) {
        if (finished.compareAndSet(false, true)) {
            sink.failed(problem);
        }
    }

    private static String text(byte[] content) {
        return new String(content, StandardCharsets.UTF_8);
    }

    @Override
    public void input(byte[] data) throws InterruptedException {
        writeLock.lockInterruptibly();
        try {
            for (int offset = 0; offset < data.length && !finished.get(); offset += MAX_INPUT_CHUNK_BYTES) {
                int length = Math.min(MAX_INPUT_CHUNK_BYTES, data.length - offset);
                write('i', java.util.Arrays.copyOfRange(data, offset, offset + length));
            }
        } finally {
            writeSize();
            writeLock.unlock();
        }
    }

    @Override
    public void endOfInput() {
        writeLock.lock();
        try {
            write('e', new byte[0]);
        } finally {
            writeLock.unlock();
        }
    }

    /** Never blocks. If another thread is writing input, that thread sends the new size afterwards. */
    @Override
    public void resize(int width, int height) {
        pendingSize = width + " " + height;
        if (writeLock.tryLock()) {
            try {
                writeSize();
            } finally {
                writeLock.unlock();
            }
        }
    }

    private void writeSize() {
        String pending = pendingSize;
        if (!pending.isEmpty()) {
            pendingSize = "";
            write('r', pending.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void write(char type, byte[] content) {
        try {
            helperInput.writeByte(type);
            helperInput.writeInt(content.length);
            helperInput.write(content);
            helperInput.flush();
        } catch (IOException e) {
            LOG.debug("the command has ended", e);
        }
    }

    @Override
    public void close() {
        finished.set(true);
        kill();
    }

    /** Kills the command. The sink still receives the result. */
    void kill() {
        helper.destroy();
    }
}
