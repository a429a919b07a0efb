package org.skep.compose.projects;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.rules.Constraint;

/**
 * Divides the services of a stack into those of this node's project, and all others. A project's name is often only the
 * name of a directory, so a stack, or the project of another node, may have the same name.
 */
record ProjectOwnership(Control control, String project, List<Service> own, List<Service> others) {

    /** @throws SkepException {@code NAME_CONFLICT} if the stack has only the services of others */
    static ProjectOwnership of(Control control, String project) {
        Node self = control.nodes().get("self");
        Map<Boolean, List<Service>> services = control.services().ofStack(project).stream()
                .collect(Collectors.partitioningBy(service -> isOwnedBy(service, self)));
        ProjectOwnership ownership = new ProjectOwnership(control, project, services.get(true), services.get(false));
        if (ownership.own.isEmpty() && !ownership.others.isEmpty()) {
            throw ownership.conflict(project, ownership.others.get(0));
        }
        return ownership;
    }

    /** {@link SingleNodeBinding} stores the node as a constraint, and a restore replaces the ID with a host name. */
    static boolean isOwnedBy(Service service, Node node) {
        return Stacks.isOfProject(service.getSpec())
                && Constraint.parseAll(
                                service.getSpec().getTask().getPlacement().getConstraintsList())
                        .stream()
                        .filter(constraint ->
                                List.of("node.id", "node.hostname").contains(constraint.key())
                                        && constraint.operator() == Constraint.Operator.EQUAL)
                        .anyMatch(constraint -> constraint.metBy(node));
    }

    /** @throws SkepException {@code NAME_CONFLICT} if a deploy of these services would replace a service of others */
    void requireAvailable(Collection<String> serviceNames) {
        for (Service other : others) {
            if (serviceNames.contains(Names.of(other))) {
                throw conflict("service " + Names.of(other), other);
            }
        }
    }

    private SkepException conflict(String name, Service other) {
        String rename = "; for a separate project, use \"compose -p NAME\"";
        String remove = "\"stack rm " + project + "\"";
        if (!Stacks.isOfProject(other.getSpec())) {
            return SkepException.state(
                    ErrorCodes.NAME_CONFLICT,
                    name + " was deployed as a stack, not with \"compose up\"",
                    "use \"stack ps " + project + "\", \"stack deploy " + project + "\" or " + remove + rename);
        }
        Optional<String> owner = control.nodes().list().stream()
                .filter(node -> isOwnedBy(other, node))
                .map(node -> "node " + Names.of(node))
                .findFirst();
        return SkepException.state(
                ErrorCodes.NAME_CONFLICT,
                name + " was started with \"compose up\" on " + owner.orElse("a node that is not in the swarm"),
                owner.map(node -> "run the command on " + node + ", or ").orElse("") + "remove the project with "
                        + remove + rename);
    }
}
