package org.skep.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ServerCallHandler;
import java.util.Optional;
import org.skep.protocol.Ids;
import org.skep.rpc.transport.RpcHeaders;

/**
 * An idempotency key: the ID that a caller proposes for the object that the call creates. If the leader is lost before
 * it responds, the caller looks up this ID to find out whether the object was created. Older managers and other clients
 * do not send an ID.
 */
public final class ProposedId {

    private static final Context.Key<String> CURRENT = Context.key("skep-proposed-id");

    private ProposedId() {}

    /**
     * Wraps a method handler, so that {@link #orRandom} returns the ID from the call's headers while the handler runs.
     */
    public static <Q, A> ServerCallHandler<Q, A> toldTo(ServerCallHandler<Q, A> method) {
        return (call, headers) -> Contexts.interceptCall(
                Context.current().withValue(CURRENT, headers.get(RpcHeaders.PROPOSED_ID)), call, headers, method);
    }

    /** Returns the ID proposed for the current call, or a random ID. */
    public static String orRandom() {
        return current().orElseGet(Ids::random);
    }

    /** Returns the ID proposed for the current call. */
    public static Optional<String> current() {
        return Optional.ofNullable(CURRENT.get()).filter(Ids::isWellFormed);
    }
}
