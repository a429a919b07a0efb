package org.skep.backups.restore;

import java.util.List;
import java.util.Optional;
import org.skep.control.Stacks;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.Constraint;
import org.skep.store.View;

/** Replaces constraints on the IDs of the old nodes, which no new node can meet, with constraints on host names. */
final class NodeIdConstraints {

    private final View saved;

    /** Set if one node had all Compose projects. The projects of several nodes may publish the same ports. */
    private final Optional<String> projectHost;

    NodeIdConstraints(View saved, String firstHost) {
        this.saved = saved;
        long nodesWithProjects = saved.services().all().stream()
                .map(Service::getSpec)
                .filter(Stacks::isOfProject)
                .flatMap(spec -> spec.getTask().getPlacement().getConstraintsList().stream())
                .flatMap(constraint -> requiredNode(constraint).stream())
                .distinct()
                .count();
        this.projectHost = Optional.of(firstHost).filter(host -> nodesWithProjects == 1);
    }

    ServiceSpec replace(ServiceSpec spec) {
        List<String> before = spec.getTask().getPlacement().getConstraintsList();
        List<String> after = before.stream()
                .map(constraint -> requiredNode(constraint)
                        .map(node -> "node.hostname==" + hostname(spec, node))
                        .orElse(constraint))
                .toList();
        ServiceSpec.Builder changed = spec.toBuilder();
        if (!after.equals(before)) {
            changed.getTaskBuilder().getPlacementBuilder().clearConstraints().addAllConstraints(after);
        }
        return changed.build();
    }

    private String hostname(ServiceSpec spec, Node old) {
        return projectHost
                .filter(host -> Stacks.isOfProject(spec))
                .orElse(old.getDescription().getHostname());
    }

    private Optional<Node> requiredNode(String expression) {
        Constraint constraint = Constraint.parse(expression);
        return constraint.key().equalsIgnoreCase("node.id") && constraint.operator() == Constraint.Operator.EQUAL
                ? saved.nodes()
                        .get(constraint.value())
                        .filter(node -> !node.getDescription().getHostname().isEmpty())
                : Optional.empty();
    }
}
