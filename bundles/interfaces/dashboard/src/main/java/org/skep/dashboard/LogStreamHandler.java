package org.skep.dashboard;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.Logs;
import org.skep.http.Exchange;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogStream;
import org.skep.protocol.Times;

/** Streams log lines to a browser. Lines that arrive together are sent as one message. */
record LogStreamHandler(Logs logs) {

    private static final int TAIL_LINES = 500;
    private static final int QUEUE_CAPACITY = 1_000;

    /** Longer lines are truncated, so that the browser does not have to render lines of unlimited length. */
    private static final int MAX_LINE_LENGTH = 8 * 1024;

    /** Log lines often come in bursts, so a short delay yields larger batches. */
    private static final long BATCH_DELAY_MILLIS = 40;

    private record QueuedEvent(String event, Object value) {}

    /**
     * Streams the logs of the service or task in the query until the browser disconnects or the user loses permission.
     */
    void send(Exchange exchange, BooleanSupplier allowed) throws IOException {
        String serviceOrTask = exchange.query().getOrDefault("of", List.of("")).get(0);
        BlockingQueue<QueuedEvent> queue = new LinkedBlockingQueue<>(QUEUE_CAPACITY);
        Thread reader = Threads.create("skep-dashboard-logs", () -> readLogs(serviceOrTask, queue));
        try (EventSocket socket = new EventSocket(exchange)) {
            reader.start();
            socket.send(Map.of());
            while (socket.isOpen() && allowed.getAsBoolean()) {
                QueuedEvent item = queue.poll(EventSocket.HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                if (item == null) {
                    socket.send(Map.of());
                } else if (item.event().equals("line")) {
                    sendBatch(item, queue, socket);
                } else {
                    socket.send(Map.of(item.event(), item.value()));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            reader.interrupt();
        }
    }

    private static void sendBatch(QueuedEvent first, BlockingQueue<QueuedEvent> queue, EventSocket socket)
            throws IOException, InterruptedException {
        Thread.sleep(BATCH_DELAY_MILLIS);
        List<Object> lines = new ArrayList<>(List.of(first.value()));
        while (queue.peek() != null && queue.peek().event().equals("line")) {
            lines.add(queue.poll().value());
        }
        socket.send(Map.of("lines", lines));
    }

    private void readLogs(String serviceOrTask, BlockingQueue<QueuedEvent> queue) {
        try {
            logs.read(
                    serviceOrTask,
                    new Logs.Query(true, TAIL_LINES, Instant.MIN).withArchive(),
                    messages ->
                            messages.forEach(message -> enqueue(queue, new QueuedEvent("line", toJsonRow(message)))),
                    warning -> enqueue(queue, new QueuedEvent("warning", warning)));
        } catch (SkepException e) {
            enqueue(queue, new QueuedEvent("problem", e.line()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * If interrupted, drops the event and restores the interrupt flag, so that the log reader stops when it next waits
     * for a line.
     */
    private static void enqueue(BlockingQueue<QueuedEvent> queue, QueuedEvent item) {
        try {
            queue.put(item);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<Object> toJsonRow(LogMessage message) {
        String text = message.getData().toStringUtf8().stripTrailing();
        return List.of(
                Times.instant(message.getTimestamp()).toEpochMilli(),
                message.getContext().getTaskId(),
                message.getStream() == LogStream.LOG_STREAM_STDERR ? "err" : "out",
                text.length() > MAX_LINE_LENGTH ? text.substring(0, MAX_LINE_LENGTH) + "…" : text,
                message.getContext().getTaskName());
    }
}
