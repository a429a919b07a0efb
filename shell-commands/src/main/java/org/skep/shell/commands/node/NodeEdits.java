package org.skep.shell.commands.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.shell.commands.ConflictRetry;

/** Updates node specs. */
public final class NodeEdits {

    private NodeEdits() {}

    public static Node update(Control control, String reference, Consumer<NodeSpec.Builder> edit) {
        return update(control, reference, false, edit);
    }

    private static Node update(Control control, String reference, boolean force, Consumer<NodeSpec.Builder> edit) {
        return ConflictRetry.run(() -> {
            Node current = control.nodes().get(reference);
            NodeSpec.Builder spec = current.getSpec().toBuilder();
            edit.accept(spec);
            return control.nodes()
                    .update(current.getId(), current.getMeta().getVersion().getIndex(), spec.build(), force);
        });
    }

    /**
     * Changes the role of each node, and continues after failures. A node that already has the role is an error. A
     * change that takes longer than {@code waitTimeout} continues in the background.
     *
     * @param force see {@link org.skep.control.Nodes#LAST_COPY}
     * @param successMessage returns the success message for a node
     */
    static Outcome changeRole(
            Control control,
            List<String> nodes,
            NodeRoleArgument role,
            boolean force,
            Duration waitTimeout,
            UnaryOperator<String> successMessage) {
        return Outcome.each(nodes, node -> {
            Node changed = update(control, node, force, spec -> {
                if (spec.getDesiredRole() == role.role()) {
                    throw SkepException.state("ROLE_UNCHANGED", "node " + node + " is already a " + role, "");
                }
                spec.setDesiredRole(role.role());
            });
            List<String> lines = new ArrayList<>();
            lines.add(successMessage.apply(node));
            new RoleChange(control, changed.getId(), role.role())
                    .await(waitTimeout)
                    .ifPresent(reason -> lines.add("It is not a " + role + " yet: the node " + reason));
            return new Outcome.Text(lines);
        });
    }
}
