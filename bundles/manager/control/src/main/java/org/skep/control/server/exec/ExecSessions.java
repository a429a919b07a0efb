package org.skep.control.server.exec;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.util.Threads;
import org.skep.control.TaskAccess;
import org.skep.control.server.GrpcResponses;
import org.skep.protocol.control.ExecAnswer;
import org.skep.protocol.control.ExecCall;
import org.skep.protocol.control.ExecMessage;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.ExecPlace;
import org.skep.protocol.session.MessageSink;
import org.skep.rpc.RpcExchange;

/** Serves exec calls. Each command has its own thread, which ends with the command. */
public final class ExecSessions {

    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final TaskAccessOperations taskAccess;
    private final AtomicLong threadCounter = new AtomicLong();
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    public ExecSessions(TaskAccessOperations taskAccess) {
        this.taskAccess = taskAccess;
    }

    public StreamObserver<ExecMessage> begin(StreamObserver<ExecAnswer> responses) {
        Context call = Context.current();
        return RpcExchange.serve(responses, client -> new ExecSession(client, call));
    }

    /** Interrupts all commands and waits a limited time for them to end. */
    public void close() throws InterruptedException {
        closed = true;
        List<Thread> threads = List.copyOf(running);
        threads.forEach(Thread::interrupt);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_SECONDS);
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(1, deadline - System.nanoTime()));
        }
    }

    /** One exec call. The first message starts the command; the following messages are its input. */
    private final class ExecSession implements MessageSink<ExecMessage>, TaskAccess.Console {
        private final MessageSink<ExecAnswer> client;
        private final Context context;
        private final CompletableFuture<TaskAccess.Input> input = new CompletableFuture<>();
        private volatile Thread thread;

        ExecSession(MessageSink<ExecAnswer> client, Context context) {
            this.context = context;
            this.client = client;
        }

        @Override
        public CompletionStage<Void> take(ExecMessage message) {
            if (message.hasCall() && thread == null) {
                start(message.getCall());
                return CompletableFuture.completedStage(null);
            }
            // Input after the command has exited must not abort the call, because the exit status is still to be sent.
            return input.thenCompose(commandInput -> commandInput.send(message.getInput()))
                    .exceptionally(failure -> null);
        }

        private void start(ExecCall call) {
            thread = Threads.create(
                    "skep-control-exec-" + threadCounter.incrementAndGet(),
                    context.fork().wrap(() -> run(call)));
            running.add(thread);
            thread.start();
            if (closed) {
                thread.interrupt();
            }
        }

        private void run(ExecCall call) {
            try {
                int status = taskAccess.exec(call.getStart(), call.getBy(), this);
                output(ExecOutput.newBuilder().setExitCode(status).build());
                client.end();
            } catch (InterruptedException e) {
                client.fail(SkepException.state(
                        ErrorCodes.LEADER_LOST,
                        "the exec session ended because this manager is no longer the leader",
                        ""));
            } catch (RuntimeException e) {
                client.fail(GrpcResponses.toSkepException(e));
            } finally {
                input.cancel(false);
                running.remove(Thread.currentThread());
            }
        }

        @Override
        public void begin(ExecPlace taskLocation, TaskAccess.Input commandInput) {
            send(ExecAnswer.newBuilder().setPlace(taskLocation).build());
            input.complete(commandInput);
        }

        @Override
        public void output(ExecOutput output) {
            send(ExecAnswer.newBuilder().setOutput(output).build());
        }

        private void send(ExecAnswer response) {
            try {
                client.take(response).toCompletableFuture().get();
            } catch (InterruptedException | ExecutionException e) {
                // The client has disconnected. Set the interrupt flag, so that the session ends when it next waits for
                // output.
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void end() {
            stop();
        }

        @Override
        public void fail(RuntimeException cause) {
            stop();
        }

        private void stop() {
            Thread started = thread;
            if (started != null) {
                started.interrupt();
            }
        }
    }
}
