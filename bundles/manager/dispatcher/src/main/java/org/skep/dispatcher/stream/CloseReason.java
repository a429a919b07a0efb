package org.skep.dispatcher.stream;

import io.grpc.Status;

/**
 * The reason why a session was closed.
 *
 * @param reason one line for the node's log
 */
public record CloseReason(Status.Code code, String reason) {

    public static CloseReason leadershipLost() {
        return new CloseReason(Status.Code.ABORTED, "the manager is no longer the leader");
    }

    public static CloseReason replaced() {
        return new CloseReason(Status.Code.ABORTED, "replaced by another session of the same node");
    }

    public static CloseReason unknownNode(String nodeId) {
        return new CloseReason(Status.Code.NOT_FOUND, "node " + nodeId + " is not part of this swarm");
    }

    public static CloseReason nodeRemoved(String nodeId) {
        return new CloseReason(Status.Code.NOT_FOUND, "node " + nodeId + " was removed from the swarm");
    }

    public static CloseReason joinRefused(String reason) {
        return new CloseReason(Status.Code.PERMISSION_DENIED, reason);
    }

    public static CloseReason heartbeatTimeout(String nodeId) {
        return new CloseReason(Status.Code.ABORTED, "heartbeat timeout for node " + nodeId);
    }

    public static CloseReason duplicate(String nodeId, String address) {
        return new CloseReason(
                Status.Code.ALREADY_EXISTS,
                "another daemon runs as node " + nodeId + (address.isEmpty() ? "" : " at " + address)
                        + ": two hosts must not share a copy of one state directory");
    }

    public static CloseReason rateLimited(String nodeId) {
        return new CloseReason(Status.Code.UNAVAILABLE, "node " + nodeId + " registers too often");
    }

    public static CloseReason sendFailed() {
        return new CloseReason(Status.Code.INTERNAL, "failed to send a message to the node");
    }

    Status toStatus() {
        return code.toStatus().withDescription(reason);
    }
}
