package org.skep.control.server.node;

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
import org.skep.protocol.Node;
import org.skep.rules.Outdated;
import org.skep.store.View;

/** Finds the nodes that would run services for containers as host processes. */
@Component
public final class MixedRuntimeCheck implements SwarmCheck {

    private final ManagerStore store;

    @Activate
    public MixedRuntimeCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "runtimes";
    }

    @Override
    public List<Finding> run() {
        return check(store.localView());
    }

    /** A service that both kinds of nodes can run was most likely written for containers. */
    static List<Finding> check(View view) {
        List<Node> dockerNodes = nodes(view, "docker").toList();
        return nodes(view, "process")
                .flatMap(node -> view.services().all().stream()
                        .filter(service -> Outdated.meetsConstraints(node, service)
                                && dockerNodes.stream().anyMatch(other -> Outdated.meetsConstraints(other, service)))
                        .map(Names::of)
                        .min(Comparator.naturalOrder())
                        .map(service -> Finding.warning(
                                        "the node has the process runtime, and accepts tasks that also run as"
                                                + " containers, such as those of service " + service,
                                        "The commands of these tasks run on the host, without their images or isolation.",
                                        "Run \"service update --constraint-add node.hostname!=" + Names.of(node) + " "
                                                + service + "\".")
                                .on(Names.of(node)))
                        .stream())
                .toList();
    }

    private static Stream<Node> nodes(View view, String runtime) {
        return view.nodes().all().stream()
                .filter(node -> node.getDescription().getEngine().getPluginsList().stream()
                        .anyMatch(plugin -> plugin.getType().equals("Runtime")
                                && plugin.getName().equals(runtime)));
    }
}
