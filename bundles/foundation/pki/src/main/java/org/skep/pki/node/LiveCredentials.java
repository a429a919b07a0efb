package org.skep.pki.node;

import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's credential, which can be replaced while it is in use. */
final class LiveCredentials implements NodeCredentials {

    private static final Logger LOG = LoggerFactory.getLogger(LiveCredentials.class);

    private final Clock clock;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Generation current;

    /**
     * One version of the credential.
     *
     * @param previous the credential before the last replacement, kept for handshakes in progress; may be null
     */
    private record Generation(long number, NodeCredential credential, NodeCredential previous) {}

    LiveCredentials(NodeCredential first, Clock clock) {
        this.clock = clock;
        current = new Generation(0, first, null);
    }

    NodeCredential credential() {
        return current.credential();
    }

    /** Must be called from one thread at a time. */
    void replace(NodeCredential next) {
        Generation old = current;
        current = new Generation(old.number() + 1, next, old.credential());
        for (Runnable registered : listeners) {
            try {
                registered.run();
            } catch (RuntimeException | Error e) {
                LOG.error("A certificate listener failed: {}", e.getMessage(), e);
            }
        }
    }

    private NodeCredential byAlias(String alias) {
        Generation generation = current;
        if (Long.toString(generation.number()).equals(alias)) {
            return generation.credential();
        }
        return Long.toString(generation.number() - 1).equals(alias) ? generation.previous() : null;
    }

    @Override
    public NodeIdentity identity() {
        return credential().identity();
    }

    @Override
    public List<X509Certificate> chain() {
        return credential().chain();
    }

    @Override
    public List<X509Certificate> roots() {
        return credential().roots().certificates();
    }

    @Override
    public X509ExtendedKeyManager keyManager() {
        return new LiveKeyManager(() -> Long.toString(current.number()), this::byAlias);
    }

    @Override
    public X509ExtendedTrustManager trustManager(PeerCheck check) {
        return new SwarmTrustManager(this::credential, clock, check);
    }

    @Override
    public Follower follow(Runnable listener) {
        // Wrapped, so that the same listener can be registered twice.
        Runnable registered = listener::run;
        listeners.add(registered);
        return () -> listeners.remove(registered);
    }

    @Override
    public String toString() {
        return "LiveCredentials[" + identity() + "]";
    }
}
