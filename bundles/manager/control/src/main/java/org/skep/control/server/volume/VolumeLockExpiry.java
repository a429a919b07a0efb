package org.skep.control.server.volume;

import java.util.List;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the locks of volumes that are no longer renewed. The timers need no agreement between managers' clocks. */
public final class VolumeLockExpiry implements Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeLockExpiry.class);

    private final Store store;
    private Timers timers;

    public VolumeLockExpiry(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) {
        view.volumes().all().stream().filter(Volume::hasLock).forEach(this::expireLater);
    }

    @Override
    public void changed(View view, List<Change> changes) {
        for (Change change : changes) {
            if (change.after() instanceof Volume after
                    && after.hasLock()
                    && !(change.before() instanceof Volume before
                            && before.getLock().equals(after.getLock()))) {
                expireLater(after);
            }
        }
    }

    private void expireLater(Volume seen) {
        timers.after(
                VolumeLease.TIMEOUT,
                () -> store.update(tx -> {
                    tx.volumes()
                            .get(seen.getId())
                            .filter(volume -> volume.getLock().equals(seen.getLock()))
                            .ifPresent(volume -> {
                                LOG.warn(
                                        "releasing volume {}, because its {} no longer runs",
                                        Names.of(volume),
                                        volume.getLock().getOperation());
                                tx.update(volume.toBuilder().clearLock().build());
                            });
                    return null;
                }));
    }

    @Override
    public String toString() {
        return "volume locks";
    }
}
