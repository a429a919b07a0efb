package org.skep.rpc.server;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.skep.api.SkepException;
import org.skep.rpc.RemoteErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts service exceptions to gRPC statuses. Unexpected exceptions are logged, and the caller receives no details.
 */
final class ErrorStatusInterceptor implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(ErrorStatusInterceptor.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall<Q, A> translating = new TranslatingCall<>(call);
        ServerCall.Listener<Q> listener;
        try {
            listener = next.startCall(translating, headers);
        } catch (RuntimeException e) {
            fail(translating, e);
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                guarded(() -> super.onMessage(message));
            }

            @Override
            public void onHalfClose() {
                guarded(super::onHalfClose);
            }

            @Override
            public void onReady() {
                guarded(super::onReady);
            }

            private void guarded(Runnable step) {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    fail(translating, e);
                }
            }
        };
    }

    private static void fail(ServerCall<?, ?> call, RuntimeException failure) {
        if (call.isCancelled()) {
            return;
        }
        Status status = Status.fromThrowable(failure);
        try {
            call.close(status.getCode() == Status.Code.UNKNOWN ? status.withCause(failure) : status, new Metadata());
        } catch (IllegalStateException e) {
            LOG.debug(
                    "{} failed after the call was closed",
                    call.getMethodDescriptor().getFullMethodName(),
                    failure);
        }
    }

    private static final class TranslatingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        TranslatingCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (status.getCode() != Status.Code.UNKNOWN || status.getCause() == null) {
                super.close(status, trailers);
            } else if (status.getCause() instanceof SkepException error) {
                trailers.merge(RemoteErrors.trailers(error));
                super.close(RemoteErrors.status(error), trailers);
            } else {
                LOG.error("{} failed", getMethodDescriptor().getFullMethodName(), status.getCause());
                super.close(
                        Status.INTERNAL.withDescription("internal error on the manager; see its log for details"),
                        trailers);
            }
        }
    }
}
