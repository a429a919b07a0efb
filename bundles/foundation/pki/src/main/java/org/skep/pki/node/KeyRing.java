package org.skep.pki.node;

import java.security.cert.CertificateException;
import java.time.Clock;
import java.util.Arrays;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.daemon.StateCipher;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.RootCertificates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the unlocked keys and registers the keys as services. Every change is written to disk before taking effect. */
final class KeyRing {

    /** The error code for keys that are not open. */
    static final String CLOSED = "KEYS_CLOSED";

    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);

    private final NodeKeyFiles files;
    private final ServiceRegistry services;
    private final Clock clock;

    // Null while the keys are closed. Volatile so that credential listeners can read the field without synchronizing.
    private volatile UnlockedKeys openKeys;
    private LiveCredentials liveCredentials;
    private RotatingCipher cipher;

    /**
     * New roots under which the current certificate is not valid. {@link #trust} is retried with these roots after the
     * next renewal. May be null.
     */
    private byte[] deferredRoots;

    private Runnable unregisterCredentials = () -> {};
    private Runnable unregisterCipher = () -> {};

    /** Registers OSGi services. */
    interface ServiceRegistry {
        /** @return an action that unregisters the service */
        <T> Runnable register(Class<T> type, T service);
    }

    KeyRing(NodeKeyFiles files, ServiceRegistry services, Clock clock) {
        this.files = files;
        this.services = services;
        this.clock = clock;
    }

    Optional<UnlockedKeys> current() {
        return Optional.ofNullable(openKeys);
    }

    Optional<NodeCredential> credential() {
        return current().map(UnlockedKeys::credential);
    }

    /** Writes new keys and activates them. */
    void saveAndActivate(UnlockedKeys keys) {
        close();
        files.write(keys);
        activate(keys);
    }

    /** Activates keys that are already on disk. */
    void activate(UnlockedKeys keys) {
        close();
        LiveCredentials credentials = new LiveCredentials(keys.credential(), clock);
        RotatingCipher newCipher = new RotatingCipher(keys);
        synchronized (this) {
            openKeys = keys;
            cipher = newCipher;
            liveCredentials = credentials;
        }
        unregisterCredentials = services.register(NodeCredentials.class, credentials);
        unregisterCipher = services.register(StateCipher.class, newCipher);
    }

    /**
     * Installs a renewed certificate. If a manager receives a worker certificate, the same write replaces the state key
     * with a new, unlocked key, so that the demoted node can no longer decrypt its old manager state.
     *
     * @param base the credential that the renewal was requested with
     * @return false if the keys have changed since the request
     */
    boolean applyRenewal(NodeCredential base, NodeCredential next) {
        RotatingCipher currentCipher;
        boolean demoted;
        synchronized (this) {
            if (openKeys == null || openKeys.credential().certificate() != base.certificate()) {
                return false;
            }
            demoted = base.identity().manager() && !next.identity().manager();
            storeRenewed(next, demoted);
            currentCipher = cipher;
        }
        // Register the cipher again, because the demotion replaced it.
        if (demoted) {
            unregisterCipher.run();
            unregisterCipher = services.register(StateCipher.class, currentCipher);
        }
        return true;
    }

    private void storeRenewed(NodeCredential next, boolean withNewStateKey) {
        NodeCredential credential = next;
        try {
            // The roots may have changed during the renewal.
            credential = next.withRoots(openKeys.credential().roots());
        } catch (CertificateException e) {
            LOG.warn(
                    "The renewed certificate is not valid under the roots received during the renewal: {}",
                    e.getMessage());
        }
        update(
                withNewStateKey
                        ? new UnlockedKeys(credential, AesStateCipher.randomKey(), Optional.empty(), 0)
                        : openKeys.withCredential(credential));
        if (deferredRoots != null) {
            trust(deferredRoots);
        }
    }

    /** Trusts these roots if the certificate is valid under them. */
    synchronized void trust(byte[] pem) {
        if (openKeys == null || Arrays.equals(openKeys.credential().roots().pem(), pem)) {
            return;
        }
        deferredRoots = null;
        try {
            update(openKeys.withCredential(openKeys.credential().withRoots(RootCertificates.of(pem))));
            LOG.info(
                    "This node now trusts {} root certificates",
                    liveCredentials.roots().size());
        } catch (CertificateException e) {
            LOG.warn("Deferring the swarm's new root certificates until the next renewal: {}", e.getMessage());
            deferredRoots = pem.clone();
        }
    }

    /** See {@link ClusterKeys#applyClusterSettings}. */
    synchronized void applyClusterSettings(
            byte[] roots, Optional<UnlockKey> unlockKey, long version, boolean isLeader) {
        if (openKeys == null
                || version == openKeys.version()
                || version < openKeys.version() && !isLeader
                || !openKeys.credential().identity().manager()) {
            return;
        }
        boolean unlockKeyChanged = !openKeys.unlockKey().equals(unlockKey);
        trust(roots);
        update(openKeys.lockedWith(unlockKey, version));
        if (unlockKeyChanged) {
            LOG.info(
                    unlockKey.isPresent()
                            ? "This manager's keys are now locked with the swarm's unlock key"
                            : "This manager's keys are no longer locked");
        }
    }

    /** Applies the unlock key that a new manager fetched before it received the cluster object. */
    synchronized void lock(Optional<UnlockKey> unlockKey, long version) {
        if (version > requireOpen().version()) {
            update(openKeys.lockedWith(unlockKey, version));
        }
    }

    private void update(UnlockedKeys next) {
        files.write(next);
        NodeCredential before = openKeys.credential();
        if (next.earlierKeys().size() > openKeys.earlierKeys().size()) {
            cipher.use(next);
            LOG.info("Rotated this manager's data encryption key");
        } else if (!Arrays.equals(next.stateKey(), openKeys.stateKey())) {
            // A demotion replaced the state key. Create a new cipher, so that manager components that are still
            // stopping keep the old key.
            cipher = new RotatingCipher(next);
        }
        openKeys = next;
        if (before != next.credential()) {
            liveCredentials.replace(next.credential());
        }
    }

    UnlockedKeys requireOpen() {
        return current().orElseThrow(() -> SkepException.state(CLOSED, "the keys of this node are not open", ""));
    }

    void close() {
        unregisterCipher.run();
        unregisterCredentials.run();
        unregisterCipher = () -> {};
        unregisterCredentials = () -> {};
        synchronized (this) {
            openKeys = null;
            liveCredentials = null;
            cipher = null;
            deferredRoots = null;
        }
    }
}
