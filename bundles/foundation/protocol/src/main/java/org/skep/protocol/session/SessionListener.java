package org.skep.protocol.session;

import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.SessionMessage;
import org.skep.protocol.SubscriptionMessage;
import org.skep.protocol.reach.ReachRequest;

/**
 * Receives the manager's messages on a worker. Calls for one session arrive one at a time and in order. No call follows
 * {@link #closed}.
 */
public interface SessionListener {

    /**
     * Delivers the complete session state: the manager's record of this node, the list of managers, and the network
     * keys.
     */
    void session(SessionMessage message);

    /** The first message is COMPLETE; those that follow are INCREMENTAL. */
    void assignments(AssignmentsMessage message);

    /** Starts or ends a subscription to the logs of tasks on this node. */
    void subscription(SubscriptionMessage message);

    /**
     * Delivers a node request, such as exec or stats, from the manager. The node responds through
     * {@link WorkerSession#converse}.
     */
    void reach(ReachRequest request);

    /**
     * The session has ended, and the node must open a new one.
     *
     * @param reason one line, for the log
     */
    void closed(String reason);

    /**
     * The session has ended or was abandoned because this node's description changed. Open a new session without a
     * delay.
     *
     * @param reason one line, for the log
     */
    void renewed(String reason);
}
