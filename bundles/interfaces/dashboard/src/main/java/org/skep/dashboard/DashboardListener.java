package org.skep.dashboard;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.api.webhook.WebhookHandler;
import org.skep.http.Caller;
import org.skep.http.Exchange;
import org.skep.http.HttpServer;
import org.skep.http.SocketConnection;
import org.skep.http.SocketListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dashboard's TCP listener, on a dedicated loopback port. The port opens when a user first runs {@code skep ui},
 * or when a plug-in registers a webhook.
 */
@Component(service = DashboardListener.class)
public final class DashboardListener {

    private static final Logger LOG = LoggerFactory.getLogger(DashboardListener.class);

    private final InetSocketAddress configuredAddress;
    private final HttpServer server;
    private volatile Optional<DashboardHandler> handler = Optional.empty();
    private Optional<SocketListener> listener = Optional.empty();
    private InetSocketAddress boundAddress;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private volatile List<WebhookHandler> webhooks = List.of();

    @Activate
    public DashboardListener(@Reference NodeConfig config, @Reference HttpServer server) {
        configuredAddress = config.uiAddress();
        this.server = server;
    }

    /**
     * The reference is dynamic, so that the port stays open and browsers can reconnect when the handler is restarted.
     */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindHandler(DashboardHandler service) {
        handler = Optional.of(service);
    }

    void unbindHandler(DashboardHandler service) {
        handler = handler.filter(current -> current != service);
    }

    /** @return the address that the listener is bound to */
    synchronized InetSocketAddress open() {
        if (listener.isEmpty()) {
            listener = Optional.of(listen());
        }
        return boundAddress;
    }

    private SocketListener listen() {
        try {
            ServerSocketChannel socket = ServerSocketChannel.open();
            try {
                socket.bind(configuredAddress);
                boundAddress = (InetSocketAddress) socket.getLocalAddress();
            } catch (IOException e) {
                socket.close();
                throw e;
            }
            return new SocketListener(
                    "dashboard",
                    socket,
                    client -> server.serve(
                            new SocketConnection(client),
                            // The connection is anonymous: each request authenticates with its cookie.
                            new Caller("", () -> Role.VIEWER, origin(client.getRemoteAddress())),
                            this::handle));
        } catch (IOException e) {
            throw SkepException.resource(
                    "PORT_IN_USE",
                    "the dashboard cannot listen on " + configuredAddress.getHostString() + ":"
                            + configuredAddress.getPort() + ": " + IoReasons.of(e),
                    "choose another address with 'skepd --ui-addr'",
                    e);
        }
    }

    private static String origin(Object address) {
        return address instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : String.valueOf(address);
    }

    private void handle(Exchange exchange) throws IOException {
        Optional<DashboardHandler> current = handler;
        if (exchange.path().startsWith(WebhookRouter.PREFIX)) {
            WebhookRouter.handle(exchange, webhooks);
        } else if (current.isPresent()) {
            current.get().handle(exchange);
        } else {
            exchange.answer(503, Map.of("Retry-After", "1"), new byte[0]);
        }
    }

    @Deactivate
    synchronized void close() {
        try {
            if (listener.isPresent()) {
                listener.get().close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close the dashboard's listener: {}", IoReasons.of(e));
        }
    }
}
