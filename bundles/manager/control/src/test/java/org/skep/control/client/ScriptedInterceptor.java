package org.skep.control.client;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.rpc.RemoteErrors;

/** Responds to calls as the test specifies, and records the called methods. */
final class ScriptedInterceptor implements ServerInterceptor {

    final List<String> asked = new CopyOnWriteArrayList<>();
    private final Consumer<ServerCall<?, ?>> answer;

    ScriptedInterceptor(Consumer<ServerCall<?, ?>> answer) {
        this.answer = answer;
    }

    static ScriptedInterceptor refusing(SkepException error) {
        return new ScriptedInterceptor(call -> call.close(RemoteErrors.status(error), RemoteErrors.trailers(error)));
    }

    /** Responds with an empty list. */
    static ScriptedInterceptor empty() {
        return new ScriptedInterceptor(call -> call.close(Status.OK, new Metadata()));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        asked.add(call.getMethodDescriptor().getBareMethodName());
        answer.accept(call);
        return new ServerCall.Listener<>() {};
    }
}
