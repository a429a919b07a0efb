package org.skep.plugin.host.query;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.extension.PluginQueryList;
import org.skep.protocol.extension.PluginQueryResult;
import org.skep.protocol.extension.PluginQueryResultList;
import org.skep.protocol.extension.PluginValues;

/** The {@link NodeQueries} service. Each bundle gets an instance that reaches only the bundle's own handlers. */
@Component(scope = ServiceScope.BUNDLE)
public final class BundleNodeQueries implements NodeQueries {

    private final String owner;
    private final Control control;

    @Activate
    public BundleNodeQueries(ComponentContext component, @Reference Control control) {
        owner = component.getUsingBundle().getSymbolicName();
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public <Q extends Record, R extends Record> Responses<R> send(NodeQuery<Q, R> query, Map<String, Q> requests)
            throws InterruptedException {
        return send(query, requests, Duration.ZERO);
    }

    @Override
    public <Q extends Record, R extends Record> Responses<R> send(
            NodeQuery<Q, R> query, Map<String, Q> requests, Duration timeout) throws InterruptedException {
        PluginQueryList.Builder queries = PluginQueryList.newBuilder().setTimeoutSeconds((int) timeout.toSeconds());
        requests.forEach((nodeId, request) -> queries.addQueriesBuilder()
                .setOwner(owner)
                .setName(query.name())
                .setNodeId(nodeId)
                .setRequest(PluginValues.encode(request)));
        Map<String, R> values = new HashMap<>();
        Map<String, String> errors = new HashMap<>();
        for (PluginQueryResult result : requests.isEmpty() ? List.<PluginQueryResult>of() : call(queries.build())) {
            if (!result.getError().isEmpty()) {
                errors.put(result.getNodeId(), result.getError());
                continue;
            }
            try {
                values.put(result.getNodeId(), PluginValues.decode(result.getResponse(), query.responseType()));
            } catch (IllegalArgumentException e) {
                errors.put(result.getNodeId(), "node " + result.getNodeId() + ": " + e.getMessage());
            }
        }
        return new Responses<>(Map.copyOf(values), Map.copyOf(errors));
    }

    private List<PluginQueryResult> call(PluginQueryList queries) throws InterruptedException {
        try {
            control.requireManager();
            return control.leader()
                    .list(ControlGrpc.getQueryNodesMethod(), queries, PluginQueryResultList::getResultsList);
        } catch (SkepException e) {
            // The Control API reports an interrupt as an error, and the plug-in API as a checked exception.
            if (Thread.interrupted()) {
                throw new InterruptedException(e.line());
            }
            throw e;
        }
    }
}
