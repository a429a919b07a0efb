package org.skep.control.server.volume;

import java.util.List;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Volume;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs periodic work for the data of volumes, as long as a node has such data. */
public final class VolumePoller implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(VolumePoller.class);
    private static final TableIndex<Volume> ON_NODES = TableIndex.matching(volume -> volume.getLocationsCount() > 0
            || volume.hasHostPath()
            || volume.getBackup().getRestoreNodeIdsCount() > 0);

    private final Store store;
    private final VolumeNodes.Work work;
    private Timers timers;
    private boolean scheduled;

    public VolumePoller(Store store, VolumeNodes.Work work) {
        this.store = store;
        this.work = work;
    }

    /** Returns the volumes of which a node has data, or the files of a restore. */
    public static Indexed<Volume> volumesOnNodes(View view) {
        return view.volumes().by(ON_NODES);
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) {
        scheduled = false;
        schedule();
    }

    @Override
    public void changed(View view, List<Change> changes) {
        schedule();
    }

    private void schedule() {
        View view = store.view();
        if (!scheduled
                && (!volumesOnNodes(view).keys().isEmpty()
                        || view.nodes().all().stream()
                                .anyMatch(node -> node.getDescription().getKeptVolumesCount() > 0))) {
            scheduled = true;
            timers.after(LocationSchedule.INTERVAL, this::poll);
        }
    }

    private void poll() throws InterruptedException {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("cannot check the data of volumes", e);
        }
        resync(store.view());
    }

    @Override
    public String toString() {
        return "data of volumes";
    }
}
