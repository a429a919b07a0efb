package org.skep.plugin.host.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.extension.PluginQuery;
import org.skep.protocol.extension.PluginQueryResult;
import org.skep.protocol.extension.PluginQueryResultList;
import org.skep.protocol.reach.ReachRequest;
import org.skep.rules.StockEngine;
import org.skep.store.View;

/** On the leader, forwards the queries of plug-ins to nodes. */
@Component
public final class NodeQueryOperations implements ControlMethods {

    private static final int DEFAULT_TIMEOUT_SECONDS = 5;
    private static final int MAX_TIMEOUT_SECONDS = 30;

    private final ManagerStore store;

    @Activate
    public NodeQueryOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(
                ControlGrpc.getQueryNodesMethod(),
                call -> forward(call.getQueriesList(), timeout(call.getTimeoutSeconds())),
                part -> PluginQueryResultList.newBuilder().addAllResults(part).build());
    }

    private static Duration timeout(int seconds) {
        return Duration.ofSeconds(seconds <= 0 ? DEFAULT_TIMEOUT_SECONDS : Math.min(seconds, MAX_TIMEOUT_SECONDS));
    }

    private List<PluginQueryResult> forward(List<PluginQuery> queries, Duration timeout) {
        View view = store.view();
        Map<String, PluginQueryResult> results = new HashMap<>();
        Map<String, ReachRequest> requests = new HashMap<>();
        List<Node> nodes = new ArrayList<>();
        for (PluginQuery query : queries) {
            String id = query.getNodeId();
            Optional<Node> node = view.nodes().get(id);
            if (node.isEmpty()) {
                results.put(id, failure("node " + id + " is not in the swarm"));
            } else if (StockEngine.runsOn(node.get())) {
                results.put(id, failure("node " + Names.of(node.get()) + " runs dockerd instead of skepd"));
            } else {
                nodes.add(node.get());
                requests.put(id, ReachRequest.newBuilder().setPluginQuery(query).build());
            }
        }
        NodeFanOut<PluginQueryResult> fanOut = new NodeFanOut<>(
                store.broker(),
                (Node node) -> requests.get(node.getId()),
                (name, response) -> response.getPluginQuery(),
                NodeQueryOperations::failure);
        results.putAll(fanOut.sendAtOnce(nodes, timeout));
        return results.entrySet().stream()
                .map(result ->
                        result.getValue().toBuilder().setNodeId(result.getKey()).build())
                .toList();
    }

    private static PluginQueryResult failure(String error) {
        return PluginQueryResult.newBuilder().setError(error).build();
    }
}
