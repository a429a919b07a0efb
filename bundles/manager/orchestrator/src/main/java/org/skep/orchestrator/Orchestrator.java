package org.skep.orchestrator;

import java.util.EnumSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.orchestrator.update.PendingChecks;
import org.skep.orchestrator.update.UpdateSupervisor;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Runs on the leader and creates, restarts, updates and removes tasks, so that each service matches its spec. */
@Component(service = {})
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class Orchestrator {

    private final Store store;
    private final Loop loop;
    private final UpdateSupervisor updater;
    private final PendingChecks checks;
    private StoreLoop storeLoop;

    @Activate
    public Orchestrator(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        updater = new UpdateSupervisor(store, broker);
        checks = new PendingChecks(broker);
        this.store = store;
        loop = loops.open("skep-orchestrator");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(
                loop,
                store,
                EnumSet.of(Kind.TASK, Kind.SERVICE, Kind.NODE, Kind.CLUSTER, Kind.VOLUME),
                new OrchestratorLoop(store, updater, checks));
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
        updater.clear();
        checks.serviceIds().forEach(checks::cancel);
    }
}
