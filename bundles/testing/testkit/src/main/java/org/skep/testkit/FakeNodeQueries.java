package org.skep.testkit;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.protocol.extension.PluginValue;
import org.skep.protocol.extension.PluginValues;

/**
 * Passes queries to handlers on the test's thread, and converts requests and responses as a real swarm does.
 *
 * @param handlers returns the handler of a node, by the node's ID; empty if the node is unreachable
 */
public record FakeNodeQueries(Function<String, Optional<NodeQueryHandler<?, ?>>> handlers) implements NodeQueries {

    @Override
    public <Q extends Record, R extends Record> Responses<R> send(NodeQuery<Q, R> query, Map<String, Q> requests)
            throws InterruptedException {
        Map<String, R> values = new HashMap<>();
        Map<String, String> errors = new HashMap<>();
        for (String node : requests.keySet()) {
            try {
                NodeQueryHandler<?, ?> handler =
                        handlers.apply(node).orElseThrow(() -> new IOException("is unreachable"));
                values.put(
                        node,
                        PluginValues.decode(
                                call(handler, PluginValues.encode(requests.get(node))), query.responseType()));
            } catch (IOException e) {
                errors.put(node, "node " + node + " " + e.getMessage());
            }
        }
        return new Responses<>(values, errors);
    }

    private static <Q extends Record> PluginValue call(NodeQueryHandler<Q, ?> handler, PluginValue request)
            throws IOException, InterruptedException {
        return PluginValues.encode(
                handler.handle(PluginValues.decode(request, handler.query().requestType())));
    }
}
