package org.skep.control.server.network;

import java.util.EnumSet;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.protocol.Network;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.StoreLoop;

/** Removes the networks of removed stacks after their last task has stopped. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class NetworkReaper implements Reconciler {

    private static final TableIndex<Network> PENDING_DELETE = TableIndex.matching(Network::getPendingDelete);

    private final Store store;
    private final Loop loop;
    private StoreLoop storeLoop;

    @Activate
    public NetworkReaper(@Reference Store store, @Reference Loops loops) {
        this.store = store;
        this.loop = loops.open("skep-networks");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.NETWORK, Kind.TASK, Kind.SERVICE, Kind.NODE), this);
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }

    @Override
    public void resync(View view) throws InterruptedException {
        List<String> unused = view.networks().by(PENDING_DELETE).stream()
                .filter(network -> isRemovable(network, view))
                .map(Network::getId)
                .toList();
        Batches.update(
                store,
                unused,
                (tx, id) -> tx.networks()
                        .get(id)
                        .filter(network -> isRemovable(network, tx))
                        .ifPresent(network -> tx.delete(Kind.NETWORK, id)));
    }

    private static boolean isRemovable(Network network, View view) {
        return network.getPendingDelete() && new NetworkUsage(network, view).isUnused();
    }

    @Override
    public void changed(View view, List<Change> updates) throws InterruptedException {
        resync(view);
    }

    @Override
    public String toString() {
        return "networks of removed stacks";
    }
}
