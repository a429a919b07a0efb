package org.skep.volumes.move;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.placement.BindMounts;
import org.skep.store.View;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.NodePaths;
import org.skep.store.volume.NodePaths.Writer;

/** Reports the services whose data in a bind mount is at risk, or may be outdated. */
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
                .flatMap(service -> Stream.concat(unconstrained(service), separated(view, service)))
                .toList();
    }

    private static Stream<Finding> separated(View view, Service service) {
        return service.getUsedSourcesList().stream().flatMap(used -> {
            List<Writer> writers = view.nodes()
                    .get(used.getNodeId())
                    .map(node -> new NodePaths(view, node).writers(new MountSource(used.getSource(), false, true)))
                    .orElse(List.of());
            return writers.stream().filter(Writer::hasMoved).map(writer -> Finding.warning(
                            "service " + Names.of(service) + " uses " + used.getSource() + ", which service "
                                    + writer.service() + " has left for another node",
                            "Unless the path is on shared storage, the services have separate data.",
                            "If the services must share the data, select one node with constraints.")
                    .on(used.getHostname()));
        });
    }

    private static Stream<Finding> unconstrained(Service service) {
        return BindMounts.unconstrainedPaths(service.getSpec())
                .map(path -> Finding.warning(
                        "service " + Names.of(service) + " writes to the bind mount " + path,
                        "Skep neither moves nor backs up that data. Without a copy on another node, the task"
                                + " blocks a drain, and waits after a failure of its node.",
                        "Use a named volume, or add a placement constraint."));
    }
}
