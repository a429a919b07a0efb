package org.skep.volumes.move;

import java.util.Comparator;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.placement.BindMounts;
import org.skep.store.View;

/** Reports the services that keep data in a bind mount, and may run on any node. */
@Component
public final class BindMountCheck implements SwarmCheck {

    private final ManagerStore store;

    @Activate
    public BindMountCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "bind-mounts";
    }

    @Override
    public List<Finding> run() {
        View view = store.localView();
        return view.services().all().stream()
                .filter(service -> view.nodes().size() > 1)
                .sorted(Comparator.comparing(Names::of))
                .flatMap(service -> BindMounts.unconstrainedPaths(service.getSpec())
                        .map(path -> Finding.warning(
                                "service " + Names.of(service) + " writes to the bind mount " + path,
                                "Skep neither moves nor backs up that data. Without a copy on another node, the task"
                                        + " blocks a drain, and waits after a failure of its node.",
                                "Use a named volume, or add a placement constraint.")))
                .toList();
    }
}
