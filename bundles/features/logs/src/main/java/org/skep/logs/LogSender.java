package org.skep.logs;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import org.skep.protocol.LogMessage;
import org.skep.protocol.control.ReadLogsMessage;

/** Sends log lines to a client, and blocks until the client can receive more. */
final class LogSender {

    private final ServerCallStreamObserver<ReadLogsMessage> reader;

    LogSender(ServerCallStreamObserver<ReadLogsMessage> reader) {
        this.reader = reader;
    }

    void lines(List<LogMessage> lines) {
        send(ReadLogsMessage.newBuilder().addAllLines(lines).build());
    }

    void warning(String warning) {
        send(ReadLogsMessage.newBuilder().addWarnings(warning).build());
    }

    /** Called when the client can receive more. */
    synchronized void ready() {
        notifyAll();
    }

    /** @param onEnd runs unless the client has cancelled */
    void end(Runnable onEnd) {
        if (!reader.isCancelled()) {
            onEnd.run();
        }
    }

    private void send(ReadLogsMessage message) {
        try {
            awaitReady();
        } catch (InterruptedException e) {
            // Restore the interrupt flag, so that the log reader stops when it next waits for a line.
            Thread.currentThread().interrupt();
            return;
        }
        if (!reader.isCancelled()) {
            reader.onNext(message);
        }
    }

    private synchronized void awaitReady() throws InterruptedException {
        while (!reader.isReady() && !reader.isCancelled()) {
            wait();
        }
    }
}
