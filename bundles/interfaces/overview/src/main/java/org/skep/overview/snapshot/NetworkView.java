package org.skep.overview.snapshot;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import org.skep.control.Stacks;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;

/** Converts a network to the dashboard's JSON form. */
final class NetworkView {

    private NetworkView() {}

    static Map<String, Object> of(Network network) {
        NetworkSpec spec = network.getSpec();
        return Map.ofEntries(
                entry("name", spec.getAnnotations().getName()),
                entry("stack", spec.getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")),
                entry("driver", NetworkTree.driver(network)),
                entry("subnets", subnets(network)),
                entry("ingress", spec.getIngress()),
                entry("attachable", spec.getAttachable()),
                entry("internal", spec.getInternal()),
                entry("encrypted", spec.getDriverConfig().containsOptions("encrypted")));
    }

    private static List<String> subnets(Network network) {
        return (network.hasIpam() ? network.getIpam() : network.getSpec().getIpam())
                .getConfigsList().stream().map(IPAMConfig::getSubnet).toList();
    }
}
