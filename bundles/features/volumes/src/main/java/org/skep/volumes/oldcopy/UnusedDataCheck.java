package org.skep.volumes.oldcopy;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.OldCopies;
import org.skep.store.View;

/** Reports the data of volumes that no task uses, such as data on a node that was down when the volume was created. */
@Component
public final class UnusedDataCheck implements SwarmCheck {

    private final ManagerStore store;

    @Activate
    public UnusedDataCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "volume-data";
    }

    @Override
    public List<Finding> run() {
        View view = store.localView();
        return view.volumes().all().stream()
                .filter(HostPaths::isVolume)
                .flatMap(volume -> VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).stream()
                        .filter(copy -> view.nodes().get(copy.getNodeId()).isPresent())
                        // Several nodes may mount the same data from a device or a plug-in.
                        .filter(copy -> copy.getData().getDriver().isEmpty())
                        .map(copy -> finding(Names.of(volume), VolumeLocations.nodeName(copy))))
                .toList();
    }

    private static Finding finding(String volume, String node) {
        return Finding.warning(
                        "the node has other data of volume " + volume,
                        "The volume's tasks do not see that data.",
                        "To use that data, run \"volume update " + volume + " --use-node " + node + "\". Otherwise, "
                                + OldCopies.COMMANDS + ".")
                .on(node);
    }
}
