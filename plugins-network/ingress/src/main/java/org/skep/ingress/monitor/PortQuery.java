package org.skep.ingress.monitor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;

/** Connects from this node to TCP ports of another node. */
@Component
public final class PortQuery implements NodeQueryHandler<PortQuery.Arguments, PortQuery.Response> {

    static final NodeQuery<Arguments, Response> QUERY = new NodeQuery<>("ports", Arguments.class, Response.class);

    /** Two ports must fit into the timeout of a query. */
    private static final int TIMEOUT_MILLIS = 1500;

    public record Arguments(String address, List<Integer> ports) {}

    public record Response(List<Integer> closed) {}

    @Override
    public NodeQuery<Arguments, Response> query() {
        return QUERY;
    }

    @Override
    public Response handle(Arguments arguments) {
        return new Response(arguments.ports().stream()
                .filter(port -> !accepts(arguments.address(), port))
                .toList());
    }

    private static boolean accepts(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
