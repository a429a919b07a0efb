package org.skep.node.split;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.skep.daemon.Endpoint;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.generation.GenerationsGrpc.GenerationsStub;
import org.skep.protocol.generation.GetGenerationRequest;
import org.skep.protocol.generation.KeptState;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.protocol.generation.SupersedeResponse;
import org.skep.rpc.Connections;
import org.skep.store.generation.GenerationReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@code Generations} gRPC service of several managers at once.
 *
 * @param connections supplies null while the node has no open keys
 */
record GenerationClient(Supplier<Connections> connections) {

    private static final Logger LOG = LoggerFactory.getLogger(GenerationClient.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Returns when all managers have responded or failed, or when {@code limit} managers have responded. */
    Map<Endpoint, GenerationReport> query(Set<Endpoint> managers, KeptState kept, int limit)
            throws InterruptedException {
        GetGenerationRequest request =
                GetGenerationRequest.newBuilder().setKeptState(kept).build();
        Map<Endpoint, GenerationReport> reports = new HashMap<>();
        call(managers, limit, SignedGeneration.getDefaultInstance(), (stub, to) -> stub.getGeneration(request, to))
                .forEach((manager, signed) -> reports.put(manager, GenerationReports.parse(signed)));
        return reports;
    }

    void passOn(GenerationReport report, Set<Endpoint> managers) throws InterruptedException {
        call(
                managers,
                managers.size(),
                SupersedeResponse.getDefaultInstance(),
                (stub, to) -> stub.supersede(report.signed(), to));
    }

    /** @param unimplemented stands for the response of a manager that does not provide the service */
    private <T> Map<Endpoint, T> call(
            Set<Endpoint> managers, int limit, T unimplemented, BiConsumer<GenerationsStub, StreamObserver<T>> method)
            throws InterruptedException {
        Connections current = connections.get();
        if (current == null) {
            return Map.of();
        }
        BlockingQueue<Result<T>> results = new LinkedBlockingQueue<>();
        for (Endpoint manager : managers) {
            // The bulk connection closes after the call, so a worker keeps no connection to further managers.
            GenerationsStub stub = GenerationsGrpc.newStub(current.to(manager))
                    .withOption(Connections.BULK, true)
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            method.accept(stub, new ResultObserver<>(manager, unimplemented, results));
        }
        Map<Endpoint, T> responses = new HashMap<>();
        for (int i = 0; i < managers.size() && responses.size() < limit; i++) {
            Result<T> result = results.poll(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (result == null) {
                // The RPC bundle has stopped, and no longer completes calls.
                break;
            }
            result.response().ifPresent(response -> responses.put(result.manager(), response));
        }
        return responses;
    }

    private record Result<T>(Endpoint manager, Optional<T> response) {}

    private record ResultObserver<T>(Endpoint manager, T unimplemented, BlockingQueue<Result<T>> results)
            implements StreamObserver<T> {

        @Override
        public void onNext(T response) {
            results.add(new Result<>(manager, Optional.of(response)));
        }

        @Override
        public void onError(Throwable failure) {
            LOG.debug("Cannot compare generations with manager {}: {}", manager, failure.toString());
            boolean responded = Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
            results.add(new Result<>(manager, responded ? Optional.of(unimplemented) : Optional.empty()));
        }

        @Override
        public void onCompleted() {
            // onNext has already added the result.
        }
    }
}
