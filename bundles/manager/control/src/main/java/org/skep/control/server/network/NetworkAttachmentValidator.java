package org.skep.control.server.network;

import java.util.List;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.UpdateConfig;
import org.skep.rules.NetworkConflictCheck;

/** Validates the attachment of a service to a network. */
public final class NetworkAttachmentValidator {

    private NetworkAttachmentValidator() {}

    public static void check(NetworkAttachmentConfig attachment, Network network, ServiceSpec service) {
        if (network.getSpec().getIngress()) {
            throw invalid(
                    "service cannot be attached to the ingress network " + Names.of(network), "publish a port instead");
        }
        String name = Names.of(network);
        boolean exclusive = name.equals(PredefinedNetworks.HOST) || name.equals(PredefinedNetworks.NONE);
        if (exclusive && TaskPorts.any(service.getAnnotations())) {
            throw invalid(
                    "a service on network " + name + " cannot have HTTP routes",
                    "remove the network, because routes use the ingress network");
        }
        if (network.getPendingDelete()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE_BRIEFLY,
                    "network " + Names.of(network) + " is being removed",
                    "try again after the last task on the network has stopped");
        }
        if (attachment.getAddressesCount() > 0) {
            checkAddresses(attachment.getAddressesList(), network, service);
        }
    }

    private static void checkAddresses(List<String> addresses, Network network, ServiceSpec service) {
        if (!network.getSpansSwarm()) {
            checkBridge(network);
        }
        addresses.forEach(address -> checkInSubnet(address, network));
        String address = addresses.get(0);
        if (!service.hasReplicated() || service.getReplicated().getReplicas() > 1) {
            throw invalid("static address " + address + " requires a service with one task", "use --replicas 1");
        }
        if (service.getUpdate().getOrder() == UpdateConfig.UpdateOrder.START_FIRST) {
            throw invalid(
                    "static address " + address + " cannot be used with the update order start-first",
                    "use --update-order stop-first");
        }
    }

    /** The engine assigns static addresses only on networks with a configured subnet. */
    private static void checkBridge(Network network) {
        if (!network.getSpec().getDriverConfig().getName().equals(PredefinedNetworks.BRIDGE)) {
            throw ControlErrors.notSupported(
                    "a static address on network " + Names.of(network), "use an overlay or bridge network");
        }
        if (network.getSpec().getIpam().getConfigsCount() == 0) {
            throw invalid(
                    "a static address requires a subnet, and network " + Names.of(network) + " has none",
                    "create the network with --subnet");
        }
    }

    private static void checkInSubnet(String text, Network network) {
        Cidr address = Cidr.parseAddress(text)
                .orElseThrow(
                        () -> invalid("invalid address \"" + ErrorValues.sanitize(text) + "\"", "such as 10.1.0.7"));
        List<String> subnets = NetworkConflictCheck.subnets(network);
        // Skip the check if a new network has no allocated subnet yet.
        if (!subnets.isEmpty()
                && subnets.stream()
                        .flatMap(subnet -> Cidr.parse(subnet).stream())
                        .noneMatch(subnet -> subnet.contains(address))) {
            throw invalid(
                    "address " + text + " is not in network " + Names.of(network),
                    "an address in " + String.join(" or ", subnets));
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_NETWORK", message, hint);
    }
}
