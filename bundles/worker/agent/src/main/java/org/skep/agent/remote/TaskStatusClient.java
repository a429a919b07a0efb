package org.skep.agent.remote;

import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.skep.protocol.DispatcherGrpc.DispatcherStub;
import org.skep.protocol.UpdateTaskStatusRequest;
import org.skep.protocol.UpdateTaskStatusRequest.TaskStatusUpdate;
import org.skep.protocol.UpdateTaskStatusResponse;

/** Sends task status updates to a manager, split into calls of limited size. */
record TaskStatusClient(DispatcherStub dispatcher) {

    /**
     * The timeout is long, because the manager commits the statuses before it responds, and a commit may wait for a
     * slow disk.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Keeps each message well below the manager's size limit. */
    private static final int MAX_STATUSES_PER_CALL = 1_000;

    /** @return completes when the manager has stored all updates */
    CompletionStage<Void> send(String sessionId, List<TaskStatusUpdate> updates) {
        List<CompletableFuture<Void>> parts = new ArrayList<>();
        for (int from = 0; from < updates.size(); from += MAX_STATUSES_PER_CALL) {
            CompletionObserver observer = new CompletionObserver();
            parts.add(observer.done);
            dispatcher
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .updateTaskStatus(
                            UpdateTaskStatusRequest.newBuilder()
                                    .setSessionId(sessionId)
                                    .addAllUpdates(updates.subList(
                                            from, Math.min(from + MAX_STATUSES_PER_CALL, updates.size())))
                                    .build(),
                            observer);
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    }

    private static final class CompletionObserver implements StreamObserver<UpdateTaskStatusResponse> {
        private final CompletableFuture<Void> done = new CompletableFuture<>();

        @Override
        public void onNext(UpdateTaskStatusResponse response) {
            // Only the end of the call matters.
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            done.complete(null);
        }
    }
}
