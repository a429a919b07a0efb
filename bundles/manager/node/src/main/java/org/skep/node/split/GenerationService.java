package org.skep.node.split;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.generation.GetGenerationRequest;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.protocol.generation.SupersedeResponse;
import org.skep.rpc.RpcCaller;
import org.skep.store.generation.GenerationReport;

/** The manager's side of the {@code Generations} gRPC service. */
final class GenerationService extends GenerationsGrpc.GenerationsImplBase {

    private final GenerationReports reports;
    private final KeptStateConditions conditions;
    private final Consumer<GenerationReport> onSuperseded;

    GenerationService(
            GenerationReports reports, KeptStateConditions conditions, Consumer<GenerationReport> onSuperseded) {
        this.reports = reports;
        this.conditions = conditions;
        this.onSuperseded = onSuperseded;
    }

    @Override
    public void getGeneration(GetGenerationRequest request, StreamObserver<SignedGeneration> responses) {
        conditions.record(RpcCaller.current().identity().orElseThrow().nodeId(), request.getKeptState());
        responses.onNext(own().signed());
        responses.onCompleted();
    }

    @Override
    public void supersede(SignedGeneration request, StreamObserver<SupersedeResponse> responses) {
        if (!reports.isValid(request)) {
            throw Status.PERMISSION_DENIED
                    .withDescription("no manager of this swarm has signed the generation")
                    .asRuntimeException();
        }
        GenerationReport report = GenerationReports.parse(request);
        if (report.supersedes(own())) {
            onSuperseded.accept(report);
        }
        responses.onNext(SupersedeResponse.getDefaultInstance());
        responses.onCompleted();
    }

    private GenerationReport own() {
        return reports.own()
                .orElseThrow(() -> Status.UNAVAILABLE
                        .withDescription("this manager has not started Raft yet")
                        .asRuntimeException());
    }
}
