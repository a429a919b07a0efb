package org.skep.protocol.session;

import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;

/** Node request broker: sends requests such as exec and stats to nodes. An OSGi service on the leader. */
public interface NodeRequestBroker {

    /**
     * Sends a request to a node and returns immediately. If the node is unreachable or does not respond,
     * {@code responses} fails.
     *
     * @param request the request; this method assigns its ID
     * @param responses receives the node's responses and ends after the last response
     * @return the sink for further messages to the node; ending or failing this sink cancels the request and stops the
     *     responses
     */
    MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses);
}
