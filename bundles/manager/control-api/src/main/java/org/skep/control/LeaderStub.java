package org.skep.control;

import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.control.ControlGrpc.ControlBlockingV2Stub;
import org.skep.protocol.control.Reference;
import org.skep.rpc.RemoteErrors;

/** Calls the leader's Control API and converts gRPC errors back to the original {@link SkepException}. */
public record LeaderStub(ControlBlockingV2Stub stub) {

    /** A call on the leader's stub. */
    @FunctionalInterface
    public interface LeaderCall<A> {
        A invoke(ControlBlockingV2Stub leader) throws StatusException, InterruptedException;
    }

    public <A> A call(LeaderCall<A> leaderCall) {
        try {
            return leaderCall.invoke(stub);
        } catch (StatusException e) {
            throw Thread.currentThread().isInterrupted() ? interrupted() : toException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted();
        }
    }

    public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return call(leader ->
                ClientCalls.blockingV2UnaryCall(leader.getChannel(), method, leader.getCallOptions(), request));
    }

    public <Q, P, A> List<A> list(MethodDescriptor<Q, P> method, Q request, Function<P, List<A>> items) {
        return list(
                leader -> ClientCalls.blockingV2ServerStreamingCall(
                        leader.getChannel(), method, leader.getCallOptions(), request),
                items);
    }

    /**
     * Collects a list that is streamed in chunks.
     *
     * @param items extracts the objects from one chunk
     */
    public <P, A> List<A> list(LeaderCall<BlockingClientCall<?, P>> leaderCall, Function<P, List<A>> items) {
        return call(leader -> {
            BlockingClientCall<?, P> chunks = leaderCall.invoke(leader);
            List<A> all = new ArrayList<>();
            while (chunks.hasNext()) {
                all.addAll(items.apply(chunks.read()));
            }
            return List.copyOf(all);
        });
    }

    public static Reference reference(String reference) {
        return Reference.newBuilder().setReference(reference).build();
    }

    public static SkepException toException(StatusException failure) {
        return RemoteErrors.of(failure.getStatus().asRuntimeException(failure.getTrailers()));
    }

    private static SkepException interrupted() {
        return SkepException.state(
                ErrorCodes.INTERRUPTED,
                "interrupted while waiting for the leader to respond",
                "the change may have been applied: inspect the object before you retry");
    }
}
