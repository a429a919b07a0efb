package org.skep.runtime.docker.exec;

import java.util.concurrent.atomic.AtomicBoolean;
import org.skep.api.runtime.Exec;
import org.skep.api.runtime.ExecOptions;
import org.skep.api.runtime.ExecSink;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class for exec and attach sessions. Each session has a thread that reads the output until the program ends.
 */
public abstract class ContainerSession implements Exec {

    private static final Logger LOG = LoggerFactory.getLogger(ContainerSession.class);

    final ExecOptions options;
    final ExecSink sink;
    final ExecInputWriter inputWriter;
    final Thread thread;
    final AtomicBoolean finished = new AtomicBoolean();
    private int width;
    private int height;

    ContainerSession(ExecOptions options, ExecSink sink, String threadName) {
        this.options = options;
        this.sink = sink;
        this.inputWriter = new ExecInputWriter(options.input());
        this.thread = Threads.create(threadName, this::run);
    }

    public void start() {
        thread.start();
    }

    abstract void run();

    /**
     * Marks the session as finished. Returns true only for the first call, so that the sink receives at most one
     * result.
     */
    boolean markFinished() {
        return finished.compareAndSet(false, true);
    }

    void fail(String problem) {
        if (markFinished()) {
            sink.failed(problem);
        }
    }

    @Override
    public void input(byte[] data) throws InterruptedException {
        inputWriter.write(data);
    }

    @Override
    public void endOfInput() {
        inputWriter.endInput();
    }

    @Override
    public void resize(int newWidth, int newHeight) {
        synchronized (this) {
            width = newWidth;
            height = newHeight;
        }
        if (canResize()) {
            applySize();
        }
    }

    abstract boolean canResize();

    public void applySize() {
        int columns;
        int rows;
        synchronized (this) {
            columns = width;
            rows = height;
        }
        if (!options.terminal() || columns <= 0 || rows <= 0) {
            return;
        }
        try {
            sendResize(columns, rows);
        } catch (RuntimeException e) {
            LOG.debug("Cannot resize the terminal", e);
        }
    }

    abstract void sendResize(int columns, int rows);
}
