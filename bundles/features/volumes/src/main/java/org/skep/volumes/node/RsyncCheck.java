package org.skep.volumes.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.util.ChildProcess;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.VolumeLocations;
import org.skep.store.Store;

/** Checks that this host can move volumes. */
@Component
public final class RsyncCheck implements HostCheck {

    /** The first version with {@code --modify-window=-1}. */
    private static final String MIN_VERSION = "3.1.3";

    private final ManagerStore store;

    @Activate
    public RsyncCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "rsync";
    }

    @Override
    public boolean isUsed() {
        return store.findStore().map(Store::view).stream()
                .filter(view -> view.nodes().size() > 1)
                .flatMap(view -> view.volumes().all().stream())
                .anyMatch(volume -> VolumeLocations.isTracked(volume)
                        && !VolumeLocations.current(volume).isEmpty());
    }

    @Override
    public List<Finding> run() throws InterruptedException {
        Optional<Path> rsync = ChildProcess.find("rsync");
        Optional<String> problem = rsync.isPresent()
                ? ChildProcess.checkVersion(rsync.get(), "--version", MIN_VERSION)
                : Optional.of("rsync is not installed");
        return problem.stream()
                .map(text -> Finding.error(
                        text,
                        "Volumes cannot move to or from this node, which blocks drains.",
                        "Install the package rsync."))
                .toList();
    }
}
