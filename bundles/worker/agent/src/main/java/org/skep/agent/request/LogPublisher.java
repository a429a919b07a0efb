package org.skep.agent.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.skep.protocol.LogMessage;
import org.skep.protocol.PublishLogsMessage;
import org.skep.protocol.session.WorkerSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log lines of one subscription to the manager. A message costs more than a line, so lines are collected until
 * the executor runs, or until the buffer is half full. The buffer is bounded, so a slow reader blocks the producer.
 * Thread-safe.
 */
final class LogPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(LogPublisher.class);
    private static final int MAX_BUFFERED_BYTES = 128 << 10;

    private final String subscriptionId;
    private final WorkerSession session;
    private final Executor soon;
    private List<LogMessage> buffered = new ArrayList<>();
    private int bufferedBytes;
    private boolean sendScheduled;
    private boolean sending;
    private boolean endRequested;
    private boolean closed;

    /** @param soon runs work after a short delay, and without a delay if it has been idle */
    LogPublisher(String subscriptionId, WorkerSession session, Executor soon) {
        this.soon = soon;
        this.subscriptionId = subscriptionId;
        this.session = session;
    }

    /** Queues a line, and blocks while the buffer is full. Drops the line if the subscription has ended. */
    void add(LogMessage line) throws InterruptedException {
        boolean halfFull;
        boolean schedule;
        synchronized (this) {
            while (bufferedBytes >= MAX_BUFFERED_BYTES && !closed) {
                wait();
            }
            if (closed) {
                return;
            }
            buffered.add(line);
            bufferedBytes += line.getSerializedSize();
            halfFull = bufferedBytes >= MAX_BUFFERED_BYTES / 2;
            schedule = !sendScheduled;
            sendScheduled = true;
        }
        if (schedule) {
            soon.execute(this::sendScheduledLines);
        }
        if (halfFull) {
            send();
        }
    }

    private void sendScheduledLines() {
        synchronized (this) {
            sendScheduled = false;
        }
        send();
    }

    /** Ends the stream after the buffered lines. */
    void end() {
        synchronized (this) {
            endRequested = true;
        }
        send();
    }

    /** Drops the buffered lines, because the reader has disconnected. */
    synchronized void abort() {
        closed = true;
        buffered.clear();
        notifyAll();
    }

    private void send() {
        for (PublishLogsMessage batch = takeBatch(); batch != null; batch = takeBatch()) {
            CompletableFuture<Void> accepted = session.publishLogs(batch).toCompletableFuture();
            if (!accepted.isDone()) {
                accepted.whenComplete((done, failure) -> {
                    onSent(failure);
                    send();
                });
                return;
            }
            accepted.whenComplete((done, failure) -> onSent(failure));
        }
    }

    /** Returns the next batch, or null if there is nothing to send or a send is in progress. */
    private synchronized PublishLogsMessage takeBatch() {
        if (sending || closed || buffered.isEmpty() && !endRequested) {
            return null;
        }
        PublishLogsMessage batch = PublishLogsMessage.newBuilder()
                .setSubscriptionId(subscriptionId)
                .addAllMessages(buffered)
                .setClose(endRequested)
                .build();
        sending = true;
        closed = endRequested;
        buffered = new ArrayList<>();
        bufferedBytes = 0;
        notifyAll();
        return batch;
    }

    private synchronized void onSent(Throwable failure) {
        sending = false;
        if (failure != null) {
            LOG.debug("cannot publish log lines; ending the subscription", failure);
            abort();
        }
    }
}
