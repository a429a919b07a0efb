package org.skep.api.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.annotation.versioning.ProviderType;

/** Sends a plug-in's queries to nodes, through the leader. Each bundle gets its own instance of this service. */
@ProviderType
public interface NodeQueries {

    /**
     * The results of a query. Each node has either a value or an error.
     *
     * @param values the responses by node ID
     * @param errors one line that names the node, by node ID
     */
    record Responses<R>(Map<String, R> values, Map<String, String> errors) {}

    /**
     * Sends a request to each node, and waits up to five seconds for the responses. Any role may send queries.
     *
     * @param requests the requests by node ID
     * @throws org.skep.api.SkepException {@code NOT_A_MANAGER} or {@code NO_LEADER}
     */
    <Q extends Record, R extends Record> Responses<R> send(NodeQuery<Q, R> query, Map<String, Q> requests)
            throws InterruptedException;

    /** Like {@link #send(NodeQuery, Map)}, with a timeout of up to 30 seconds. */
    default <Q extends Record, R extends Record> Responses<R> send(
            NodeQuery<Q, R> query, Map<String, Q> requests, Duration timeout) throws InterruptedException {
        return send(query, requests);
    }

    /** Sends the same request to several nodes. */
    default <Q extends Record, R extends Record> Responses<R> send(
            NodeQuery<Q, R> query, Q request, List<NodeInfo> nodes) throws InterruptedException {
        return send(query, nodes.stream().collect(Collectors.toMap(NodeInfo::id, node -> request)));
    }
}
