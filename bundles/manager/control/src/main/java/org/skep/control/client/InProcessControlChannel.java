package org.skep.control.client;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import org.skep.control.server.endpoint.ControlGrpcService;
import org.skep.control.server.endpoint.LocalControl;

/** Serves this manager's Control API on an in-process channel, which passes messages and errors without serializing. */
final class InProcessControlChannel implements AutoCloseable {

    private final ControlGrpcService service;
    private final Server server;
    private final ManagedChannel channel;

    InProcessControlChannel(LocalControl control) {
        String name = UUID.randomUUID().toString();
        service = new ControlGrpcService(control);
        try {
            // Calls run on the caller's thread, so that an interrupt ends a wait in the handler.
            server = InProcessServerBuilder.forName(name)
                    .directExecutor()
                    .addService(service)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = InProcessChannelBuilder.forName(name)
                .propagateCauseWithStatus(true)
                .build();
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void close() throws InterruptedException {
        service.close();
        channel.shutdownNow();
        server.shutdownNow();
    }
}
