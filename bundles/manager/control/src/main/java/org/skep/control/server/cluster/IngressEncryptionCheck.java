package org.skep.control.server.cluster;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.NodeStatus;
import org.skep.store.View;

/** Reports an ingress network that is unencrypted without an admin's choice, and the nodes that cannot encrypt. */
@Component
public final class IngressEncryptionCheck implements SwarmCheck {

    private final ManagerStore store;

    @Activate
    public IngressEncryptionCheck(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "ingress-encryption";
    }

    @Override
    public List<Finding> run() {
        return check(store.localView());
    }

    static List<Finding> check(View view) {
        ClusterSpec spec = view.cluster().map(Cluster::getSpec).orElse(ClusterSpec.getDefaultInstance());
        String unable = ClusterSpecUpdater.unableToEncrypt(view.nodes().all().stream()
                .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                .toList());
        if (spec.getEncryptIngress() && !unable.isEmpty()) {
            return List.of(
                    Finding.warning(
                            "the ingress network is encrypted, but " + unable + " lacks overlay networks or WireGuard",
                            "Such a node serves no routes or ingress ports, and gets no tasks that have them.",
                            "Install wireguard-tools there and restart skepd, or run \"swarm update --encrypt-ingress=false\"."));
        }
        long overlayNodes = view.nodes().all().stream()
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
