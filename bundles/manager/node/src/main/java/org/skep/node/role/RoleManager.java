package org.skep.node.role;

import java.util.EnumSet;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.control.RoleObstacles;
import org.skep.store.Consensus;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** On the leader, promotes and demotes nodes to their desired roles, and raises the swarm's feature level. */
@Component(service = RoleObstacles.class, immediate = true)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class RoleManager implements RoleObstacles {

    private final Store store;
    private final Consensus consensus;
    private final Loop loop;
    private final RoleReconciler reconciler;
    private StoreLoop roleLoop;
    private StoreLoop featureLevelLoop;
    private Consensus.Follower memberSubscription;

    @Activate
    public RoleManager(@Reference Store store, @Reference Consensus consensus, @Reference Loops loops) {
        this.store = store;
        this.consensus = consensus;
        loop = loops.open("skep-roles");
        reconciler = new RoleReconciler(store, consensus, loop);
    }

    @Activate
    public void start() {
        roleLoop = new StoreLoop(loop, store, EnumSet.of(Kind.NODE), reconciler);
        featureLevelLoop = new StoreLoop(
                loop,
                store,
                EnumSet.of(Kind.NODE, Kind.CLUSTER),
                new FeatureLevelReconciler(store, consensus.status().self()));
        memberSubscription = consensus.follow(status -> reconciler.requestReconcile());
    }

    /** Returns the reason why the node's promotion or demotion is blocked, if it is. */
    @Override
    public Optional<String> of(String nodeId) {
        return reconciler.findBlocker(nodeId);
    }

    @Deactivate
    void close() {
        memberSubscription.close();
        roleLoop.close();
        featureLevelLoop.close();
        loop.close();
    }
}
