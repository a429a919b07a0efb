package org.skep.shell.commands.network;

import java.util.List;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;

/** Reports an ingress network that is unencrypted without an admin's choice, and the nodes that cannot encrypt. */
@Component
public final class IngressEncryptionCheck implements SwarmCheck {

    private final Control control;

    @Activate
    public IngressEncryptionCheck(@Reference Control control) {
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public String name() {
        return "ingress-encryption";
    }

    @Override
    public List<Finding> run() {
        try {
            return check(control.clusters().get().getSpec(), control.nodes().list());
        } catch (SkepException e) {
            // Other checks report a missing leader.
            if (e.code().equals(ErrorCodes.NO_LEADER)) {
                return List.of();
            }
            throw e;
        }
    }

    static List<Finding> check(ClusterSpec spec, List<Node> nodes) {
        String unable = nodes.stream()
                .filter(node -> node.getStatus().getState() == NodeStatus.State.READY
                        && node.getDescription().getNetworking().getPublicKey().isEmpty())
                .map(Names::of)
                .sorted()
                .collect(Collectors.joining(", "));
        if (spec.getEncryptIngress() && !unable.isEmpty()) {
            return List.of(
                    Finding.warning(
                            "the ingress network is encrypted, but " + unable + " lacks overlay networks or WireGuard",
                            "Such a node serves no routes or ingress ports, and gets no tasks that have them.",
                            "Install what \"node inspect --pretty\" names there and restart skepd, or run \"swarm update --encrypt-ingress=false\"."));
        }
        long overlayNodes = nodes.stream()
                .filter(node -> node.getDescription().getEngine().getPluginsList().stream()
                        .anyMatch(plugin -> plugin.getName().equals("overlay")))
                .count();
        return spec.hasEncryptIngress() || overlayNodes < 2
                ? List.of()
                : List.of(Finding.warning(
                        "the ingress network is not encrypted",
                        "Requests, including decrypted HTTPS, cross between the hosts in clear text.",
                        "Run \"swarm update --encrypt-ingress\", or add \"=false\" if you trust the hosts' network."));
    }
}
