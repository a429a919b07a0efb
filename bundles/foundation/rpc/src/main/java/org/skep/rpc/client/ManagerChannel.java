package org.skep.rpc.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A stable channel to one manager. The channel replaces the underlying connection as needed. After a connection has
 * failed, the next call reconnects immediately, bypassing gRPC's backoff. gRPC may report a failed call before marking
 * the connection as failed, so one more call may fail on the old connection. When the credentials change, new calls use
 * a new connection, and the old connection closes after its last call.
 */
final class ManagerChannel extends Channel {

    private final String authority;
    private final Supplier<ManagedChannel> connectionFactory;
    private ManagedChannel connection;
    private boolean closed;

    ManagerChannel(String authority, Supplier<ManagedChannel> connectionFactory) {
        this.authority = authority;
        this.connectionFactory = connectionFactory;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return current().newCall(method, options);
    }

    @Override
    public String authority() {
        return authority;
    }

    /** Makes the next call use a new connection. */
    synchronized void reconnect() {
        if (connection != null && !closed) {
            connection.shutdown();
            connection = null;
        }
    }

    /** Fails all running and future calls. */
    synchronized void close() {
        closed = true;
        if (connection != null) {
            connection.shutdownNow();
        }
    }

    /** Waits for the connection to terminate after {@link #close}. */
    void awaitTermination() throws InterruptedException {
        ManagedChannel last;
        synchronized (this) {
            last = connection;
        }
        if (last != null) {
            last.awaitTermination(1, TimeUnit.SECONDS);
        }
    }

    private synchronized ManagedChannel current() {
        if (connection != null && !closed && connection.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            connection.shutdown();
            connection = null;
        }
        if (connection == null) {
            connection = connectionFactory.get();
            if (closed) {
                connection.shutdownNow();
            }
        }
        return connection;
    }
}
