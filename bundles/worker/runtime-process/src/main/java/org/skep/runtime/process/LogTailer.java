package org.skep.runtime.process;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the log of a task to a sink, on a dedicated thread. */
final class LogTailer implements LogFollower, Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(LogTailer.class);

    private final TaskDirectory directory;
    private final LogOptions options;
    private final LogSink sink;
    private final BooleanSupplier taskEnded;
    private final Consumer<LogTailer> onDone;
    private final Thread thread;
    private boolean changed;

    /**
     * @param taskEnded whether the task has stopped writing
     * @param onDone called after the last line was sent
     */
    LogTailer(
            TaskDirectory directory,
            LogOptions options,
            LogSink sink,
            BooleanSupplier taskEnded,
            Consumer<LogTailer> onDone) {
        this.directory = directory;
        this.options = options;
        this.sink = sink;
        this.taskEnded = taskEnded;
        this.onDone = onDone;
        this.thread = Threads.create("process-log", this);
    }

    void start() {
        thread.start();
    }

    boolean follows() {
        return options.follow();
    }

    /** Signals that the log may have new lines. */
    synchronized void wake() {
        changed = true;
        notifyAll();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    @Override
    public void run() {
        String problem = "";
        try {
            send();
        } catch (InterruptedException e) {
            LOG.debug("the log reader was closed");
        } catch (IOException e) {
            LOG.warn("cannot read the log in {}", directory.path(), e);
            problem = "the log cannot be read: " + IoReasons.of(e);
        } finally {
            onDone.accept(this);
        }
        sink.end(problem);
    }

    private void send() throws IOException, InterruptedException {
        ProcessLogReader log = new ProcessLogReader(directory, options);
        try {
            log.readExisting(sink);
            while (options.follow()) {
                boolean endedBeforeRead = taskEnded.getAsBoolean();
                log.readNew(sink);
                if (endedBeforeRead) {
                    return;
                }
                awaitChange();
            }
        } finally {
            log.close();
        }
    }

    private synchronized void awaitChange() throws InterruptedException {
        while (!changed) {
            wait();
        }
        changed = false;
    }
}
