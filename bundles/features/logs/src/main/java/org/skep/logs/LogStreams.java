package org.skep.logs;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.Logs;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.GrpcResponses;
import org.skep.control.server.MethodBindings;
import org.skep.protocol.Times;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ReadLogsMessage;
import org.skep.protocol.control.ReadLogsRequest;

/** Serves log calls. Each call has its own thread, which blocks while waiting for lines or for the client. */
@Component
public final class LogStreams implements ControlMethods {

    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final LogOperations logs;
    private final AtomicLong threadCounter = new AtomicLong();
    private final Set<Thread> readers = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    @Activate
    public LogStreams(@Reference LogOperations logs) {
        this.logs = logs;
    }

    @Override
    public void register(MethodBindings api) {
        api.addServerStream(
                ControlGrpc.getReadLogsMethod(),
                (request, responses) -> start(request, (ServerCallStreamObserver<ReadLogsMessage>) responses));
    }

    private void start(ReadLogsRequest request, ServerCallStreamObserver<ReadLogsMessage> responses) {
        LogSender sender = new LogSender(responses);
        // The context identifies the calling user.
        Thread reader = Threads.create(
                "skep-logs-" + threadCounter.incrementAndGet(),
                Context.current().fork().wrap(() -> read(request, responses, sender)));
        responses.setOnCancelHandler(reader::interrupt);
        responses.setOnReadyHandler(sender::ready);
        readers.add(reader);
        reader.start();
        if (closed) {
            reader.interrupt();
        }
    }

    private void read(ReadLogsRequest request, ServerCallStreamObserver<ReadLogsMessage> responses, LogSender sender) {
        try {
            Logs.Query query = new Logs.Query(
                    request.getFollow(),
                    request.getTail(),
                    request.hasSince() ? Times.instant(request.getSince()) : Instant.MIN,
                    request.hasUntil() ? Times.instant(request.getUntil()) : Instant.MAX,
                    request.getGrep(),
                    request.getIncludeArchive());
            logs.read(request.getReference(), query, sender::lines, sender::warning);
            sender.end(responses::onCompleted);
        } catch (InterruptedException e) {
            sender.end(() -> GrpcResponses.sendError(
                    responses, SkepException.state(ErrorCodes.NO_LEADER, "this manager no longer collects logs", "")));
        } catch (RuntimeException e) {
            sender.end(() -> GrpcResponses.sendError(responses, e));
        } finally {
            readers.remove(Thread.currentThread());
        }
    }

    /** Interrupts all readers and waits a limited time for them to end. */
    @Deactivate
    void close() throws InterruptedException {
        closed = true;
        List<Thread> threads = List.copyOf(readers);
        threads.forEach(Thread::interrupt);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_SECONDS);
        for (Thread reader : threads) {
            TimeUnit.NANOSECONDS.timedJoin(reader, Math.max(1, deadline - System.nanoTime()));
        }
    }
}
