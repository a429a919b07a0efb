package org.skep.control.local;

import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.protocol.Cidr;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;

/** How a service may attach to a network. */
final class AttachmentRules {

    private AttachmentRules() {}

    static void check(NetworkAttachmentConfig attachment, Network network, ServiceSpec service) {
        if (network.getSpec().getIngress()) {
            throw invalid(
                    "service cannot be attached to the ingress network " + LocalNetworks.name(network),
                    "publish a port instead");
        }
        if (network.getPendingDelete()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE_BRIEFLY,
                    "network " + LocalNetworks.name(network) + " is being removed",
                    "it is gone when the last task on it has ended: try again then");
        }
        if (attachment.getAddressesCount() > 0) {
            checkAddresses(attachment.getAddressesList(), network, service);
        }
    }

    private static void checkAddresses(List<String> addresses, Network network, ServiceSpec service) {
        if (!network.getSpansSwarm()) {
            checkBridge(network);
        }
        addresses.forEach(address -> checkInside(address, network));
        String address = addresses.get(0);
        if (!service.hasReplicated() || service.getReplicated().getReplicas() > 1) {
            throw invalid("address " + address + " is for one task, and the service has more", "--replicas 1");
        }
        if (service.getUpdate().getOrder() == UpdateConfig.UpdateOrder.START_FIRST) {
            throw invalid(
                    "address " + address + " is for one task, and updates start the next one first",
                    "--update-order stop-first");
        }
    }

    /** An engine gives out addresses of ranges that it was told, and of no others. */
    private static void checkBridge(Network network) {
        if (!network.getSpec().getDriverConfig().getName().equals(PredefinedNetworks.BRIDGE)) {
            throw ControlErrors.notSupported(
                    "an address of one's own on network " + LocalNetworks.name(network),
                    "only networks that span the swarm, and bridges, give one");
        }
        if (network.getSpec().getIpam().getConfigsCount() == 0) {
            throw invalid(
                    "an address of one's own needs a network with a subnet, and " + LocalNetworks.name(network)
                            + " has none",
                    "give the network one");
        }
    }

    private static void checkInside(String text, Network network) {
        Cidr address = Cidr.parseAddress(text)
                .orElseThrow(() -> invalid("invalid address \"" + Shown.of(text) + "\"", "such as 10.1.0.7"));
        List<String> subnets = NetworkInSwarm.subnets(network);
        // One that was made just now may have none yet.
        if (!subnets.isEmpty()
                && subnets.stream()
                        .flatMap(subnet -> Cidr.parse(subnet).stream())
                        .noneMatch(subnet -> subnet.contains(address))) {
            throw invalid(
                    "address " + text + " is not in network " + LocalNetworks.name(network),
                    "an address in " + String.join(" or ", subnets));
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_NETWORK", message, hint);
    }
}
