package org.skep.provisioning;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.feature.NodeUninstaller;
import org.skep.command.support.feature.SshOptions;
import org.skep.control.Control;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;

/**
 * Removes Skep and its state from hosts that {@code node create} provisioned, and removes those hosts' nodes from the
 * swarm.
 */
@Component
public final class HostUninstaller implements NodeUninstaller {

    private final Control control;
    private final NodeConfig config;

    @Activate
    public HostUninstaller(@Reference Control control, @Reference NodeConfig config) {
        this.control = control;
        this.config = config;
    }

    @Override
    public Outcome uninstall(List<String> nodes, SshOptions ssh, Session session) throws InterruptedException {
        SshConnector connector = SshKeys.createConnector(ssh, config.stateDir(), session);
        return new ParallelRunner(connector).runAll(nodes, this::sshAddress, (host, name) -> {
            Node node = control.nodes().getForRemoval(name);
            // Uninstall Skep, then force the removal, because the node may not be marked as down yet.
            host.run("wipe", node.getId());
            control.nodes().remove(node.getId(), true);
            return Outcome.text(name);
        });
    }

    /**
     * @throws SkepException {@code NODE_IS_MANAGER}, or {@code NOT_CREATED} if {@code node create} did not provision
     *     the node
     */
    private SshAddress sshAddress(String name) {
        Node node = control.nodes().getForRemoval(name);
        if (node.getRole() == NodeRole.NODE_ROLE_MANAGER) {
            throw SkepException.state(
                    ErrorCodes.NODE_IS_MANAGER,
                    "node " + name + " is a manager and cannot be removed",
                    "demote it first with \"node demote " + name + "\"");
        }
        String sshAddress = node.getSpec().getAnnotations().getLabelsOrDefault(NodeProvisioner.SSH_ADDRESS_LABEL, "");
        if (sshAddress.isEmpty()) {
            throw SkepException.user(
                    "NOT_CREATED",
                    "node " + name + " was not created by 'node create'",
                    "uninstall Skep from the host manually, or give the node the label "
                            + NodeProvisioner.SSH_ADDRESS_LABEL + "=ssh://root@HOST");
        }
        return SshAddress.parse(sshAddress);
    }
}
