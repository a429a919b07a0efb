package org.skep.shell.commands.host;

import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;

/** Takes Skep, and all it kept, from hosts that {@code node create} brought it to, and the nodes from the swarm. */
public record Wiping(Control control, SshLogin login) {

    /** @param nodes by host name or ID */
    public Outcome of(List<String> nodes) throws InterruptedException {
        return new AtOnce(login).each(nodes, this::address, (host, name) -> {
            Node node = control.nodes().getForRemoval(name);
            host.run("wipe", node.getId());
            control.nodes().remove(node.getId(), true);
            return Outcome.text(name);
        });
    }

    /** @throws SkepException {@code NODE_IS_MANAGER}; {@code NOT_CREATED} for one that somebody else made a node */
    private SshAddress address(String name) {
        Node node = control.nodes().getForRemoval(name);
        if (node.getRole() == NodeRole.NODE_ROLE_MANAGER) {
            throw SkepException.state(
                    "NODE_IS_MANAGER", "node " + name + " is a manager and cannot be removed", "demote it first");
        }
        String address = node.getSpec().getAnnotations().getLabelsOrDefault(NodeCreate.LABEL, "");
        if (address.isEmpty()) {
            throw SkepException.user(
                    "NOT_CREATED",
                    "node " + name + " was not made by 'node create'",
                    "remove Skep there by hand, or give the node the label " + NodeCreate.LABEL + "=ssh://root@HOST");
        }
        return SshAddress.parse(address);
    }
}
