package org.skep.control.server.cluster;

import java.util.EnumSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Runs the updates of plug-ins on the leader, so that an update does not depend on the command that started it. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class PluginUpdateController {

    private final Store store;
    private final Loops loops;
    private Loop loop;
    private StoreLoop storeLoop;

    @Activate
    public PluginUpdateController(@Reference Store store, @Reference Loops loops) {
        this.store = store;
        this.loops = loops;
    }

    @Activate
    public void start() {
        loop = loops.open("skep-plugin-updates");
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.CLUSTER, Kind.NODE), new PluginUpdateReconciler(store));
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }
}
