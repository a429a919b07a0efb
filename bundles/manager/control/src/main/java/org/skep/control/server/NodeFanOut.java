package org.skep.control.server;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;

/**
 * Sends a request to each of many nodes, in batches and with a timeout.
 *
 * @param onResponse creates a result from a node's name and response
 * @param onFailure creates a result from an error message, which names the node
 */
public record NodeFanOut<A>(
        NodeRequestBroker broker,
        Function<Node, ReachRequest> request,
        BiFunction<String, FromNode, A> onResponse,
        Function<String, A> onFailure) {

    private static final int BATCH_SIZE = 16;

    /** The total timeout for all nodes. The broker fails a request sooner if the node does not connect. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(50);

    public NodeFanOut(
            NodeRequestBroker broker,
            ReachRequest request,
            BiFunction<String, FromNode, A> onResponse,
            Function<String, A> onFailure) {
        this(broker, node -> request, onResponse, onFailure);
    }

    /** @return the result for each node, by node ID */
    public Map<String, A> send(List<Node> nodes) {
        return send(nodes, DEFAULT_TIMEOUT);
    }

    public Map<String, A> send(List<Node> nodes, Duration timeout) {
        Map<String, A> responses = new HashMap<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        for (int from = 0; from < nodes.size(); from += BATCH_SIZE) {
            responses.putAll(sendBatch(nodes.subList(from, Math.min(from + BATCH_SIZE, nodes.size())), deadline));
        }
        return responses;
    }

    /** Sends all requests at once, so that a slow node cannot use up the timeout of other nodes. */
    public Map<String, A> sendAtOnce(List<Node> nodes, Duration timeout) {
        return sendBatch(nodes, System.nanoTime() + timeout.toNanos());
    }

    private Map<String, A> sendBatch(List<Node> nodes, long deadline) {
        Map<Node, NodeCall> calls = new LinkedHashMap<>();
        Map<String, A> responses = new HashMap<>();
        try {
            nodes.forEach(node -> calls.put(node, NodeCall.start(broker, node, request.apply(node))));
            for (Node node : nodes) {
                responses.put(node.getId(), awaitResponse(Names.of(node), calls.get(node), deadline));
            }
            return responses;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.NO_LEADER, "this manager can no longer send requests to nodes", "");
        } finally {
            calls.values().forEach(NodeCall::close);
        }
    }

    private A awaitResponse(String nodeName, NodeCall call, long deadline) throws InterruptedException {
        try {
            return call.await(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())))
                    .map(message -> onResponse.apply(nodeName, message))
                    .orElseGet(() -> onFailure.apply(nodeName + ": the request timed out"));
        } catch (SkepException e) {
            return onFailure.apply(e.getMessage());
        }
    }
}
