package org.skep.rpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ServerCallHandler;
import org.skep.protocol.Ids;
import org.skep.rpc.transport.Headers;

/**
 * The ID that a caller proposes for the object it creates, as an idempotency key: by it the caller finds its own object if the
 * leader is lost before it answers. Older managers and other clients propose none.
 */
public final class ProposedId {

    private static final Context.Key<String> CURRENT = Context.key("skep-proposed-id");

    private ProposedId() {}

    /** Lets a method know what its callers propose. */
    public static <Q, A> ServerCallHandler<Q, A> toldTo(ServerCallHandler<Q, A> method) {
        return (call, headers) -> Contexts.interceptCall(
                Context.current().withValue(CURRENT, headers.get(Headers.PROPOSED_ID)), call, headers, method);
    }

    /** For the object that the call which this thread serves creates. */
    public static String orRandom() {
        String proposed = CURRENT.get();
        return proposed != null && Ids.isWellFormed(proposed) ? proposed : Ids.random();
    }
}
