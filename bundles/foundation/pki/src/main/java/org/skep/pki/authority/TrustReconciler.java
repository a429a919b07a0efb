package org.skep.pki.authority;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.pki.UnlockKey;
import org.skep.pki.node.ClusterKeys;
import org.skep.pki.node.LocalCa;
import org.skep.protocol.Cluster;
import org.skep.protocol.TrustedRoots;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.StoreLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the trusted roots and the unlock key of the cluster object to this manager's keys. */
@Component(service = {})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.MANAGER + ")")
public final class TrustReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(TrustReconciler.class);

    private final Store store;
    private final ClusterKeys keys;
    private final Loop loop;
    private StoreLoop storeLoop;
    private KeySettings applied;
    private volatile boolean isLeader;

    /** The relevant fields of the cluster object. */
    private record KeySettings(ByteString roots, Optional<UnlockKey> unlockKey) {}

    @Activate
    public TrustReconciler(@Reference Store store, @Reference Loops loops, @Reference ClusterKeys keys) {
        this.store = store;
        this.keys = keys;
        loop = loops.open("skep-manager-keys");
    }

    @Activate
    public synchronized void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.CLUSTER), this);
    }

    /**
     * Called when this manager becomes the leader, because only the leader registers a {@link LocalCa}. The settings
     * are applied again, because a leader also applies older versions of the cluster object.
     */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    public synchronized void bindCa(LocalCa ca) {
        isLeader = true;
        if (storeLoop != null) {
            loop.execute(() -> storeLoop.after(Duration.ZERO, () -> resync(store.view())));
        }
    }

    public void unbindCa(LocalCa ca) {
        isLeader = false;
    }

    @Override
    public void resync(View view) {
        applied = null;
        view.cluster().ifPresent(this::applySettings);
    }

    @Override
    public void changed(View view, List<Change> events) {
        view.cluster().ifPresent(this::applySettings);
    }

    private void applySettings(Cluster cluster) {
        KeySettings settings = new KeySettings(TrustedRoots.of(cluster.getRootCa()), UnlockKey.of(cluster));
        if (settings.equals(applied)) {
            return;
        }
        if (cluster.getSpec().getEncryptionConfig().getAutoLockManagers()
                != settings.unlockKey().isPresent()) {
            LOG.warn(
                    "The swarm's autolock setting and unlock key are inconsistent; leaving this manager's keys unchanged");
            return;
        }
        keys.applyClusterSettings(
                settings.roots().toByteArray(),
                settings.unlockKey(),
                cluster.getMeta().getVersion().getIndex(),
                isLeader);
        applied = settings;
    }

    @Override
    public String toString() {
        return "trust reconciler";
    }

    @Deactivate
    void close() {
        storeLoop.close();
        loop.close();
    }
}
