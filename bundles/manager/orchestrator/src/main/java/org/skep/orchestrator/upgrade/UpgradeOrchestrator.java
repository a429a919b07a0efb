package org.skep.orchestrator.upgrade;

import java.util.EnumSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Runs on the leader and restarts the nodes with a new version of Skep, a few at a time. */
@Component(service = {})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class UpgradeOrchestrator {

    private final Store store;
    private final Consensus consensus;
    private final Loop loop;
    private StoreLoop storeLoop;

    @Activate
    public UpgradeOrchestrator(@Reference Store store, @Reference Consensus consensus, @Reference Loops loops) {
        this.store = store;
        this.consensus = consensus;
        loop = loops.open("skep-upgrades");
    }

    @Activate
    public void start() {
        storeLoop =
                new StoreLoop(loop, store, EnumSet.of(Kind.CLUSTER), new UpgradeReconciler(store, consensus::status));
    }

    @Deactivate
    void close() {
        storeLoop.close();
        loop.close();
    }
}
