package org.skep.allocator;

import java.util.EnumSet;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.OverloadGuard;
import org.skep.store.loop.StoreLoop;

/**
 * Runs on the leader and allocates addresses and ports to networks, services, tasks and nodes. A task must be allocated
 * before it can be scheduled.
 */
@Component(service = {})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class Allocator {

    private static final Set<Kind> WATCHED_KINDS =
            EnumSet.of(Kind.CLUSTER, Kind.NODE, Kind.SERVICE, Kind.TASK, Kind.NETWORK);

    private final Store store;
    private final Loop loop;
    private StoreLoop storeLoop;

    @Activate
    public Allocator(@Reference Store store, @Reference Loops loops) {
        this.store = store;
        loop = loops.open("skep-allocator");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, WATCHED_KINDS, new OverloadGuard(new AllocatorLoop(store)));
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }
}
