package org.skep.rpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.skep.api.SkepException;

/** Receives the response of an asynchronous unary call. A failed call completes with a {@link SkepException}. */
public final class UnaryResponse<T> implements StreamObserver<T> {

    private final CompletableFuture<T> future = new CompletableFuture<>();

    private UnaryResponse() {}

    public static <T> CompletableFuture<T> of(Consumer<StreamObserver<T>> call) {
        UnaryResponse<T> response = new UnaryResponse<>();
        call.accept(response);
        return response.future;
    }

    public static <T> T await(Future<T> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void onNext(T message) {
        future.complete(message);
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(RemoteErrors.of(
                Status.fromThrowable(failure).asRuntimeException(Status.trailersFromThrowable(failure))));
    }

    @Override
    public void onCompleted() {
        // onNext has already completed the future.
    }
}
