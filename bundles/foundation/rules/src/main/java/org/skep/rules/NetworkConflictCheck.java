package org.skep.rules;

import java.util.List;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkOptions;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.store.View;

/** Validates a new network against the other networks and the nodes of the swarm. */
public final class NetworkConflictCheck {

    private NetworkConflictCheck() {}

    public static void check(Network requested, View view) {
        if (requested.getSpec().getIngress()) {
            IngressNetworks.find(view).ifPresent(present -> {
                throw SkepException.state(
                        "INGRESS_PRESENT",
                        "the swarm already has an ingress network: " + Names.of(present),
                        "remove it first");
            });
        }
        checkVxlanId(requested, view);
        checkEncryption(requested, view);
        for (IPAMConfig config : requested.getSpec().getIpam().getConfigsList()) {
            checkNoNetworkOverlap(config.getSubnet(), view);
            if (requested.getSpansSwarm()) {
                checkNoHostOverlap(config.getSubnet(), view);
            }
        }
    }

    /**
     * Checks that the subnets of an attachable network are large enough for standalone containers on all hosts. Only
     * {@code network create} makes this check, because stacks often declare networks as attachable without attaching
     * containers.
     */
    public static void checkAttachableCapacity(Network requested, View view) {
        if (!requested.getSpansSwarm() || !requested.getSpec().getAttachable()) {
            return;
        }
        int hostCount = Math.max(view.nodes().size(), 1);
        int requiredHostBits = Integer.SIZE - Integer.numberOfLeadingZeros(AttachableNetwork.addresses(hostCount) - 1);
        for (IPAMConfig config : requested.getSpec().getIpam().getConfigsList()) {
            String given = config.getRange().isEmpty() ? config.getSubnet() : config.getRange();
            Cidr.parse(given)
                    .filter(range -> range.bits() - range.prefix() < requiredHostBits)
                    .ifPresent(small -> {
                        throw SkepException.user(
                                "SUBNET_TOO_SMALL",
                                given + " is too small for standalone containers on " + hostCount
                                        + (hostCount == 1 ? " host" : " hosts"),
                                "a /" + (small.bits() - requiredHostBits) + " or larger, or omit --attachable");
                    });
        }
    }

    /** Checks that an explicitly requested VXLAN ID is free. The driver checks that the ID is valid. */
    private static void checkVxlanId(Network requested, View view) {
        VxlanIds.of(requested.getSpec().getDriverConfig())
                .filter(id -> requested.getSpansSwarm())
                .ifPresent(id -> new VxlanIds(view).networks(id).findFirst().ifPresent(other -> {
                    throw SkepException.state(
                            "VXLAN_ID_CONFLICT",
                            "VXLAN ID " + id + " is already in use by network " + Names.of(other),
                            "omit the ID to have one allocated");
                }));
    }

    private static void checkEncryption(Network requested, View view) {
        if (requested.getSpansSwarm()
                && requested.getSpec().getDriverConfig().containsOptions(NetworkOptions.ENCRYPTED)
                && view.nodes().all().stream()
                        .allMatch(node -> node.getDescription()
                                .getNetworking()
                                .getPublicKey()
                                .isEmpty())) {
            throw SkepException.state(
                    "NO_ENCRYPTION",
                    "no node can encrypt network " + Names.of(requested) + ": none has WireGuard",
                    "\"node inspect --pretty NODE\" shows the missing requirements; restart skepd after you install them");
        }
    }

    public static List<String> subnets(Network network) {
        return Stream.of(network.getSpec().getIpam(), network.getIpam())
                .flatMap(ipam -> ipam.getConfigsList().stream().map(IPAMConfig::getSubnet))
                .distinct()
                .toList();
    }

    private static void checkNoNetworkOverlap(String subnet, View view) {
        for (Network other : view.networks().all()) {
            subnets(other).stream()
                    .filter(existing -> overlap(existing, subnet))
                    .findFirst()
                    .ifPresent(existing -> {
                        throw conflict(subnet, existing + " of network " + Names.of(other));
                    });
        }
    }

    /**
     * Rejects a subnet that overlaps a host's own subnet, because either the host's route or the new network would
     * break.
     */
    private static void checkNoHostOverlap(String subnet, View view) {
        for (Node node : view.nodes().all()) {
            List<String> hostSubnets = node.getDescription().getNetworking().getSubnetsList();
            hostSubnets.stream()
                    .filter(existing -> overlap(existing, subnet))
                    .findFirst()
                    .ifPresent(existing -> {
                        throw conflict(subnet, existing + ", which host " + Names.of(node) + " uses");
                    });
        }
    }

    private static SkepException conflict(String subnet, String existing) {
        return SkepException.state(
                "SUBNET_CONFLICT", "subnet " + subnet + " overlaps with " + existing, "choose another subnet");
    }

    private static boolean overlap(String one, String other) {
        return Cidr.parse(one).flatMap(a -> Cidr.parse(other).map(a::overlaps)).orElse(false);
    }
}
