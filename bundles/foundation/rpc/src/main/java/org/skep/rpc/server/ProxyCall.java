package org.skep.rpc.server;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/** Proxies one call to the leader, with backpressure in both directions. When either side ends, the other ends too. */
final class ProxyCall {

    private final ServerCall<byte[], byte[]> incoming;
    private final ClientCall<byte[], byte[]> upstream;
    /** Whether the call was completed or cancelled. */
    private boolean closed;
    /** Whether reading from the caller is paused until the upstream call is ready for another message. */
    private boolean callerPaused;
    /** Whether reading from the leader is paused until the caller is ready for another message. */
    private boolean leaderPaused;

    ProxyCall(ServerCall<byte[], byte[]> incoming, ClientCall<byte[], byte[]> upstream) {
        this.incoming = incoming;
        this.upstream = upstream;
    }

    ServerCall.Listener<byte[]> start(Metadata headers) {
        upstream.start(new FromLeader(), headers);
        upstream.request(1);
        incoming.request(1);
        return new FromCaller();
    }

    private final class FromCaller extends ServerCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] message) {
            synchronized (ProxyCall.this) {
                callerPaused = true;
            }
            upstream.sendMessage(message);
            requestFromCaller();
        }

        @Override
        public void onHalfClose() {
            upstream.halfClose();
        }

        @Override
        public void onCancel() {
            synchronized (ProxyCall.this) {
                closed = true;
            }
            upstream.cancel("cancelled by the caller", null);
        }

        @Override
        public void onReady() {
            synchronized (ProxyCall.this) {
                if (!leaderPaused) {
                    return;
                }
                leaderPaused = false;
            }
            upstream.request(1);
        }
    }

    private synchronized void requestFromCaller() {
        if (callerPaused && !closed && upstream.isReady()) {
            callerPaused = false;
            incoming.request(1);
        }
    }

    private final class FromLeader extends ClientCall.Listener<byte[]> {
        @Override
        public void onHeaders(Metadata headers) {
            synchronized (ProxyCall.this) {
                if (!closed) {
                    incoming.sendHeaders(headers);
                }
            }
        }

        @Override
        public void onMessage(byte[] message) {
            synchronized (ProxyCall.this) {
                if (closed) {
                    return;
                }
                incoming.sendMessage(message);
                leaderPaused = !incoming.isReady();
                if (leaderPaused) {
                    return;
                }
            }
            upstream.request(1);
        }

        @Override
        public void onReady() {
            requestFromCaller();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (ProxyCall.this) {
                if (!closed) {
                    closed = true;
                    incoming.close(status, trailers);
                }
            }
        }
    }
}
