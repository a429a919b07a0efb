package org.skep.control.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;

/** One request to a node, with one response. Closing the call cancels the node's work. */
public final class NodeCall implements MessageSink<FromNode>, AutoCloseable {

    /** The code of a request that failed because a connection to the node was missing or lost. */
    public static final String UNREACHABLE = "NODE_UNREACHABLE";

    private final String nodeName;
    private final Predicate<FromNode> isResponse;
    private final CompletableFuture<FromNode> response = new CompletableFuture<>();
    private MessageSink<ToNode> requests;

    private NodeCall(String nodeName, Predicate<FromNode> isResponse) {
        this.nodeName = nodeName;
        this.isResponse = isResponse;
    }

    public static NodeCall start(NodeRequestBroker broker, Node node, ReachRequest request) {
        return start(broker, node, request, message -> true);
    }

    /** @param isResponse receives each message, and returns false for intermediate output */
    public static NodeCall start(
            NodeRequestBroker broker, Node node, ReachRequest request, Predicate<FromNode> isResponse) {
        NodeCall call = new NodeCall(Names.of(node), isResponse);
        call.requests = broker.ask(node.getId(), request, call);
        return call;
    }

    /**
     * Returns the response, or empty after the timeout.
     *
     * @throws SkepException if the request has failed; the message names the node
     */
    public Optional<FromNode> await(Duration timeout) throws InterruptedException {
        return await(nodeName, response, timeout);
    }

    /** Like {@link #await(Duration)}, for the result of a request with a stream of responses. */
    public static <T> Optional<T> await(String nodeName, Future<T> result, Duration timeout)
            throws InterruptedException {
        try {
            return Optional.of(result.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException known
                    ? known
                    : SkepException.state(
                            UNREACHABLE,
                            "node " + nodeName + ": the request failed: "
                                    + e.getCause().getMessage(),
                            "");
        }
    }

    @Override
    public CompletionStage<Void> take(FromNode message) {
        if (message.hasProblem()) {
            fail(SkepException.state(
                    message.getProblem().getCode(),
                    "node " + nodeName + ": " + message.getProblem().getMessage(),
                    ""));
        } else if (message.getWhatCase() == FromNode.WhatCase.WHAT_NOT_SET) {
            // The node has cancelled the work.
            end();
        } else if (isResponse.test(message)) {
            response.complete(message);
        }
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void end() {
        fail(SkepException.state(UNREACHABLE, "node " + nodeName + " ended the request without a result", ""));
    }

    @Override
    public void fail(RuntimeException cause) {
        response.completeExceptionally(cause);
    }

    @Override
    public void close() {
        requests.end();
    }
}
