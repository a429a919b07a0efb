package org.skep.pki.node;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.NodeIdentity;
import org.skep.api.util.Backoff;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.pki.NodeCertificates;
import org.skep.pki.NodeKeys;
import org.skep.pki.RootRotation;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.CertificateAuthority;
import org.skep.pki.x509.KeyAlgorithms;
import org.skep.pki.x509.RootCertificates;
import org.skep.protocol.Certificate;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.RootCA;
import org.skep.protocol.TrustedRoots;
import org.skep.rpc.CertificateConnections;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the keys in this node's state directory. */
@Component(service = {NodeKeys.class, ClusterKeys.class})
public final class LocalNodeKeys implements NodeKeys, ClusterKeys {

    private static final Logger LOG = LoggerFactory.getLogger(LocalNodeKeys.class);
    private static final String DIRECTORY = "keys";
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

    private final NodeKeyFiles files;
    private final KeyRing ring;
    private final Clock clock;
    private final RetrySleeper sleeper;
    private final Loop loop;
    private final RenewalTimer timer;
    private final NodeEnrollment enrollment;
    private final CertificateRenewer renewer;
    private final ReentrantLock renewalLock = new ReentrantLock();

    // These references are dynamic, so that the keys stay open while the services restart.
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile CertificateConnections connections;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile KnownManagers managers;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    volatile LocalCa leader;

    @Activate
    public LocalNodeKeys(BundleContext context, @Reference NodeConfig config, @Reference Loops loops) {
        files = new NodeKeyFiles(config.stateDir().resolve(DIRECTORY));
        clock = Clock.systemUTC();
        sleeper = LocalNodeKeys::sleep;
        Random random = new SecureRandom();
        ring = new KeyRing(files, services(context), clock);
        loop = loops.open("skep-certificate");
        CaClientFactory clients = new GrpcCaClientFactory(() -> connections, clock);
        enrollment = new NodeEnrollment(clients, clock, sleeper);
        renewer = new CertificateRenewer(clients, this::localCaClient, this::addresses, clock, sleeper, random);
        timer = new RenewalTimer(loop, ring::credential, this::renewKeepingRole, random);
    }

    /** For tests. */
    LocalNodeKeys(
            NodeKeyFiles files,
            KeyRing.ServiceRegistry services,
            CaClientFactory clients,
            KnownManagers managers,
            Loops loops,
            Clock clock,
            RetrySleeper sleeper,
            Random random) {
        this.files = files;
        this.clock = clock;
        this.sleeper = sleeper;
        this.managers = managers;
        ring = new KeyRing(files, services, clock);
        loop = loops.open("skep-certificate");
        enrollment = new NodeEnrollment(clients, clock, sleeper);
        renewer = new CertificateRenewer(clients, this::localCaClient, this::addresses, clock, sleeper, random);
        timer = new RenewalTimer(loop, ring::credential, this::renewKeepingRole, random);
    }

    private static KeyRing.ServiceRegistry services(BundleContext context) {
        return new KeyRing.ServiceRegistry() {
            @Override
            public <T> Runnable register(Class<T> type, T service) {
                ServiceRegistration<T> registration = context.registerService(type, service, null);
                return () -> {
                    try {
                        registration.unregister();
                    } catch (IllegalStateException e) {
                        LOG.debug("{} was already unregistered with its bundle", type.getSimpleName());
                    }
                };
            }
        };
    }

    private static void sleep(Duration duration) throws InterruptedException {
        Thread.sleep(duration.toMillis());
    }

    private Optional<CaClient> localCaClient() {
        LocalCa current = leader;
        Optional<NodeCredential> credential = ring.credential();
        return current == null ? Optional.empty() : credential.map(value -> current.forNode(value.identity()));
    }

    private List<Endpoint> addresses() {
        KnownManagers current = managers;
        return current == null
                ? List.of()
                : current.all().stream().map(KnownManagers.Manager::address).toList();
    }

    @Override
    public State state() {
        return files.state();
    }

    @Override
    public Founded create(String nodeId, String clusterId, Duration certificateExpiry, Optional<byte[]> autolockKey) {
        return createUnder(RootRotation.found(clock.instant()), nodeId, clusterId, certificateExpiry, autolockKey);
    }

    @Override
    public Founded createUnder(
            RootCA root, String nodeId, String clusterId, Duration certificateExpiry, Optional<byte[]> autolockKey) {
        Instant now = clock.instant();
        KeyPair keys = KeyAlgorithms.generate();
        Duration validity = certificateExpiry.compareTo(NodeCertificates.SHORTEST_LIFE) < 0
                ? NodeCertificates.DEFAULT_LIFE
                : certificateExpiry;
        try {
            List<X509Certificate> chain = CertificateAuthority.of(root)
                    .issue(keys.getPublic(), new NodeIdentity(nodeId, true, clusterId), validity, now);
            NodeCredential credential = new NodeCredential(
                    chain,
                    keys.getPrivate(),
                    RootCertificates.of(TrustedRoots.of(root).toByteArray()));
            ring.saveAndActivate(
                    new UnlockedKeys(credential, AesStateCipher.randomKey(), autolockKey.map(UnlockKey::of), 0));
            timer.restart();
            return new Founded(
                    root,
                    NodeCertificates.issued(
                            Certificate.newBuilder()
                                    .setRole(NodeRole.NODE_ROLE_MANAGER)
                                    .setCn(nodeId)
                                    .build(),
                            chain));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public NodeIdentity join(
            List<Endpoint> addresses, String token, NodeSpec.Availability availability, boolean workerOnly)
            throws InterruptedException {
        ring.saveAndActivate(enrollment.join(addresses, token, availability, workerOnly));
        timer.restart();
        return ring.requireOpen().credential().identity();
    }

    @Override
    public NodeIdentity open() {
        return open(Optional.empty());
    }

    @Override
    public NodeIdentity unlock(String key) {
        return open(Optional.of(UnlockKey.parse(key)));
    }

    private NodeIdentity open(Optional<UnlockKey> key) {
        UnlockedKeys keys = files.open(key);
        if (keys.credential().expiresAt().isBefore(clock.instant())) {
            LOG.warn(
                    "Cannot connect to managers: the certificate of this node expired at {}. Leave the swarm and"
                            + " join again. If the swarm has no leader, first run 'swarm init --force-new-cluster'"
                            + " on a manager",
                    keys.credential().expiresAt());
        }
        ring.activate(keys);
        timer.restart();
        return keys.credential().identity();
    }

    @Override
    public Optional<NodeIdentity> identity() {
        return ring.credential().map(NodeCredential::identity);
    }

    @Override
    public Optional<Instant> expired() {
        return ring.credential().map(NodeCredential::expiresAt).filter(end -> end.isBefore(clock.instant()));
    }

    @Override
    public Optional<Instant> rootExpiry() {
        return ring.credential().map(NodeCredential::roots).map(RootCertificates::latestExpiry);
    }

    @Override
    public NodeIdentity renew(boolean manager) throws InterruptedException {
        Duration backoff = BACKOFF.first();
        while (true) {
            try {
                if (ring.requireOpen().credential().identity().manager() != manager) {
                    renewOnce(current -> false, next -> {});
                }
                if (ring.requireOpen().credential().identity().manager() == manager) {
                    return finishRoleChange(manager);
                }
                LOG.info("The managers have not issued a certificate with this node's new role yet");
            } catch (SkepException e) {
                if (e.code().equals(KeyRing.CLOSED) || e.code().equals(NodeKeyFiles.UNWRITABLE)) {
                    throw e;
                }
                LOG.warn("Cannot renew the node certificate: {}", e.line());
            }
            sleeper.sleep(backoff);
            backoff = BACKOFF.next(backoff);
        }
    }

    /** Completes a role change. After a promotion, fetches the swarm's unlock key and locks the keys with it. */
    private NodeIdentity finishRoleChange(boolean manager) throws InterruptedException {
        UnlockedKeys keys = ring.requireOpen();
        // Version 0 means that no cluster settings have been applied to the keys yet.
        if (manager && keys.version() == 0 && keys.unlockKey().isEmpty()) {
            NodeEnrollment.AutolockState autolock = renewer.fetchAutolock(keys.credential());
            ring.lock(autolock.key(), autolock.version());
        }
        return keys.credential().identity();
    }

    /**
     * Renews the certificate on schedule. A scheduled renewal must not change the role, because the old role's
     * components have to stop first. A worker therefore requests a worker certificate, even if its promotion is
     * pending.
     */
    private void renewKeepingRole() throws InterruptedException {
        renewOnce(current -> !current.manager(), next -> {
            if (next.manager() != ring.requireOpen().credential().identity().manager()) {
                throw SkepException.state("ROLE_CHANGED", "this node's role in the swarm has changed", "");
            }
        });
    }

    private void renewOnce(Predicate<NodeIdentity> workerOnly, Consumer<NodeIdentity> validateIssued)
            throws InterruptedException {
        renewalLock.lockInterruptibly();
        try {
            NodeCredential current = ring.requireOpen().credential();
            NodeCredential next = renewer.renew(current, workerOnly.test(current.identity()));
            validateIssued.accept(next.identity());
            if (ring.applyRenewal(current, next)) {
                LOG.info("Renewed the node certificate; it is valid until {}", next.expiresAt());
                timer.onRenewed();
            }
        } finally {
            renewalLock.unlock();
        }
    }

    @Override
    public void trust(byte[] roots) {
        ring.trust(roots);
    }

    @Override
    public void renewSoon() {
        timer.renewSoon();
    }

    @Override
    public void applyClusterSettings(byte[] roots, Optional<UnlockKey> unlockKey, long version, boolean isLeader) {
        ring.applyClusterSettings(roots, unlockKey, version, isLeader);
    }

    @Override
    public void close() {
        ring.close();
        timer.restart();
    }

    @Override
    public void wipe() {
        close();
        files.wipe();
    }

    @Deactivate
    void deactivate() {
        loop.close();
        ring.close();
    }
}
