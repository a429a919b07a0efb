package org.skep.control.client;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import org.skep.control.server.endpoint.ControlGrpcService;
import org.skep.control.server.endpoint.LocalControl;

/** Serves one manager's Control API to other managers over an in-process channel. */
final class InProcessManagerServer implements AutoCloseable {

    private final ControlGrpcService service;
    private final Server server;
    private final ManagedChannel channel;

    InProcessManagerServer(LocalControl control, ServerInterceptor... before) {
        String name = UUID.randomUUID().toString();
        service = new ControlGrpcService(control);
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name).addService(service);
        for (ServerInterceptor one : before) {
            builder.intercept(one);
        }
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name).disableRetry().build();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Simulates a crash: pending calls get no response, and later calls do not arrive. */
    void die() {
        server.shutdownNow();
    }

    @Override
    public void close() {
        try {
            service.close();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }

        channel.shutdownNow();
        server.shutdownNow();
    }
}
