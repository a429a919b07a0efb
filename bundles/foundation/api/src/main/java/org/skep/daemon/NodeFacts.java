package org.skep.daemon;

/**
 * A session update listener, which receives this node's role and certificate status from the managers. This service is
 * available while the node is in a swarm. The agent calls {@link #onUpdate} on the agent's thread for every session
 * message, so methods must not block.
 */
public interface NodeFacts {

    /** Called with each session update. */
    void onUpdate(Facts facts);

    /**
     * Called when the managers reject this node, because the node was removed from the swarm or the node's certificate
     * is no longer valid. The node keeps its state until an operator makes the node leave. The rejection holds until
     * the next call to {@link #onUpdate}.
     *
     * @param reason a one-line message
     */
    default void refused(String reason) {}

    /**
     * The content of one session update.
     *
     * @param version the version of the node object. The version increases with every change, so a late message from a
     *     former leader has a lower version. Versions restart only in a swarm that was recreated from one manager's
     *     state.
     * @param lasting whether the session is old enough to be authoritative. A former leader would have noticed the loss
     *     of leadership by then, so the update applies even if the update's version is lower.
     * @param manager whether this node should be a manager; the node itself performs the role change
     * @param managerIssued whether the last certificate issued to this node is a manager certificate; the node may not
     *     have received that certificate
     * @param renew whether the node must renew its certificate now
     * @param roots the root certificates to trust, as PEM
     */
    record Facts(long version, boolean lasting, boolean manager, boolean managerIssued, boolean renew, byte[] roots) {}
}
