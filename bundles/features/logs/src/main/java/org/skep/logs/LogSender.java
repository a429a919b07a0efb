package org.skep.logs;

import io.grpc.stub.ServerCallStreamObserver;
import org.skep.protocol.LogMessage;
import org.skep.protocol.control.ReadLogsMessage;

/**
 * Sends log lines to a client with gRPC flow control. Lines that arrive while the client is busy are sent as one
 * message.
 */
final class LogBatcher {

    private static final int MAX_BATCH_BYTES = 64 << 10;

    private final ServerCallStreamObserver<ReadLogsMessage> reader;
    private final ReadLogsMessage.Builder batch = ReadLogsMessage.newBuilder();
    private int batchBytes;

    LogBatcher(ServerCallStreamObserver<ReadLogsMessage> reader) {
        this.reader = reader;
    }

    synchronized void line(LogMessage line) {
        if (awaitCapacity()) {
            batch.addLines(line);
            added(line.getSerializedSize());
        }
    }

    synchronized void warning(String warning) {
        if (awaitCapacity()) {
            batch.addWarnings(warning);
            added(warning.length());
        }
    }

    /** Called when the client can receive more. */
    synchronized void ready() {
        send();
        notifyAll();
    }

    /** @param onEnd runs after the last batch, unless the client has cancelled */
    synchronized void end(Runnable onEnd) {
        if (!reader.isCancelled()) {
            if (batchBytes > 0) {
                reader.onNext(batch.build());
            }
            onEnd.run();
        }
    }

    private boolean awaitCapacity() {
        while (batchBytes >= MAX_BATCH_BYTES && !reader.isCancelled()) {
            try {
                wait();
            } catch (InterruptedException e) {
                // Restore the interrupt flag, so that the log reader stops when it next waits for a line.
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return !reader.isCancelled();
    }

    private void added(int bytes) {
        // Count an empty line too, so that it is sent.
        batchBytes += bytes + 1;
        send();
    }

    private void send() {
        if (batchBytes > 0 && reader.isReady() && !reader.isCancelled()) {
            reader.onNext(batch.build());
            batch.clear();
            batchBytes = 0;
        }
    }
}
