package org.skep.pki;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Certificate;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.RootCA;

/**
 * This node's keys, stored in {@code keys/} in the state directory. The service is present on every node. The keys are
 * <em>open</em> when they are decrypted and loaded in memory. While the keys are open,
 * {@link org.skep.api.node.NodeCredentials} and {@link org.skep.daemon.StateCipher} are registered as services, and
 * the certificate is renewed automatically.
 *
 * <p>Call the methods from one thread at a time.
 */
public interface NodeKeys {

    /**
     * Error code: the join token is for a manager, but this node can only be a worker. The node was not added to the
     * swarm.
     */
    String WORKER_ONLY = "WORKER_ONLY";

    /** Returns the state of the keys on disk without opening them. */
    State state();

    /**
     * Creates a root CA and the first manager's certificate, and opens the keys.
     *
     * @param autolockKey the unlock key that is required to open the keys again; empty for no autolock
     * @return the values to store in the cluster state
     */
    Founded create(String nodeId, String clusterId, Duration certificateExpiry, Optional<byte[]> autolockKey);

    /**
     * Initializes a swarm with an existing root CA: issues the first manager's certificate from that CA, and opens the
     * keys.
     *
     * @param autolockKey as for {@link #create}
     */
    Founded createUnder(
            RootCA root, String nodeId, String clusterId, Duration certificateExpiry, Optional<byte[]> autolockKey);

    /**
     * Requests a certificate with a join token, and opens the keys.
     *
     * @param managers tried in order until one responds
     * @param workerOnly whether this node currently cannot be a manager
     * @throws org.skep.api.SkepException {@code INVALID_TOKEN} (malformed, or rejected by the manager),
     *     {@code WRONG_CA} (the manager's root CA does not match the token), {@code UNREACHABLE} or
     *     {@link #WORKER_ONLY}; nothing is written to disk in these cases
     */
    NodeIdentity join(List<Endpoint> managers, String token, NodeSpec.Availability availability, boolean workerOnly)
            throws InterruptedException;

    /**
     * Opens the keys on disk. An expired certificate is opened too, because it may still be renewable.
     *
     * @throws org.skep.api.SkepException {@code LOCKED}, or {@code KEYS_DAMAGED} with the file name; the keys stay
     *     closed
     */
    NodeIdentity open();

    /**
     * Opens locked keys.
     *
     * @throws org.skep.api.SkepException {@code INVALID_UNLOCK_KEY}
     */
    NodeIdentity unlock(String key);

    /** Returns the identity in the certificate, or empty if the keys are closed. */
    Optional<NodeIdentity> identity();

    /** Returns when the certificate expired, or empty if it is valid or the keys are closed. */
    Optional<Instant> expired();

    /** Returns when the last trusted root certificate expires, or empty if the keys are closed. */
    Optional<Instant> rootExpiry();

    /**
     * Requests certificates until the managers issue a certificate with the given role. Used after a promotion or
     * demotion.
     *
     * @throws InterruptedException if the caller cancels the renewal
     */
    NodeIdentity renew(boolean manager) throws InterruptedException;

    /**
     * Trusts these root certificates from now on, if the current certificate is valid under them.
     *
     * @param roots as PEM, from a trusted manager
     */
    void trust(byte[] roots);

    /** Renews the certificate soon, ahead of its schedule. */
    void renewSoon();

    /** Unregisters the credential and cipher services. The keys stay on disk. */
    void close();

    /** Unregisters the credential and cipher services, and deletes the keys. */
    void wipe();

    /**
     * The result of initializing a swarm's PKI.
     *
     * @param root the value for the cluster object: CA certificate, key, digest and new join tokens
     * @param certificate the value for the first node's object
     */
    record Founded(RootCA root, Certificate certificate) {}

    /** The state of the keys on disk: missing, readable without an unlock key, or locked by autolock. */
    enum State {
        ABSENT,
        OPENABLE,
        LOCKED
    }
}
