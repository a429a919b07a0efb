package org.skep.overlay.config;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkMap.SwarmNetwork;
import org.skep.api.network.NetworkOptions;
import org.skep.overlay.host.HostSystem;

/**
 * An overlay network as it is configured on this host. Interfaces are named after the VXLAN ID, so user input never
 * reaches the kernel.
 *
 * @param name the network's name in the engine
 * @param vni the VXLAN ID
 * @param address this host's IPv4 address on the network
 * @param ipv6 this host's IPv6 address, on a dual-stack network
 * @param port the VXLAN UDP port
 * @param mtu empty to use the largest that the underlay allows
 * @param encrypted whether traffic between hosts must go through WireGuard
 * @param containerRange this host's address range for standalone containers; empty if the network is not attachable
 * @param ipv6ContainerRange the corresponding IPv6 range, on a dual-stack network
 */
public record OverlayNetwork(
        String networkId,
        String name,
        int vni,
        Cidr address,
        Optional<Cidr> ipv6,
        boolean ingress,
        int port,
        OptionalInt mtu,
        boolean encrypted,
        Optional<Cidr> containerRange,
        Optional<Cidr> ipv6ContainerRange) {

    /**
     * The engine's name for the ingress network. The name sorts first because the engine sets a container's default
     * route through the alphabetically first network, and replies from published ports must use the ingress network.
     */
    private static final String INGRESS_NAME = "0-ingress";

    /**
     * The driver option for the VXLAN ID, with the same name as in swarm mode. The managers set it, with one ID per
     * subnet.
     */
    public static final String VNI = NetworkOptions.VXLAN_ID;

    public static final String ENCRYPTED = NetworkOptions.ENCRYPTED;

    public static final String MTU = "com.docker.network.driver.mtu";

    public static Optional<OverlayNetwork> of(SwarmNetwork network) {
        NetworkDescription description = network.description();
        Map<String, String> options = description.options();
        OptionalInt vni = number(options.getOrDefault(VNI, "").split(",", 2)[0]);
        Optional<Cidr> address = Cidr.parseIpv4(network.address());
        if (vni.isEmpty() || address.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new OverlayNetwork(
                description.id(),
                network.ingress() ? INGRESS_NAME : description.name(),
                vni.getAsInt(),
                address.get(),
                network.ipv6Address().flatMap(Cidr::parseIpv6),
                network.ingress(),
                network.dataPort(),
                number(options.getOrDefault(MTU, "")),
                options.containsKey(ENCRYPTED),
                Cidr.parseIpv4(network.containerRange()),
                Cidr.parseIpv6(network.ipv6ContainerRange())));
    }

    public boolean containsAddress(String other) {
        return Cidr.parseIpv4(other).filter(address.network()::contains).isPresent()
                || ipv6.flatMap(range -> Cidr.parseIpv6(other).map(Cidr::asHost).filter(range::contains))
                        .isPresent();
    }

    /** Returns whether the address is in this host's range for standalone containers. */
    public boolean isInContainerRange(String address) {
        return containerRange
                        .flatMap(range ->
                                Cidr.parseIpv4(address).map(Cidr::asHost).filter(range::contains))
                        .isPresent()
                || ipv6ContainerRange
                        .flatMap(range ->
                                Cidr.parseIpv6(address).map(Cidr::asHost).filter(range::contains))
                        .isPresent();
    }

    /**
     * Returns the command argument that forces packets through WireGuard, so that none leaves unencrypted. Empty for an
     * unencrypted network.
     *
     * @param keyword the word before the device name: {@code dev} for {@code ip link}, or {@code via} for {@code bridge
     *     fdb}
     */
    public String deviceArgument(String keyword) {
        return encrypted ? keyword + " " + HostSystem.WIREGUARD_LINK + " " : "";
    }

    /**
     * Whether the VXLAN interface is bound to WireGuard, and has a smaller MTU. The ingress network can be encrypted
     * while tasks use it, so its interface stays as it is, and its entries select WireGuard.
     */
    public boolean boundToWireGuard() {
        return encrypted && !ingress;
    }

    /** Returns the UDP port that firewalls between the hosts see. */
    public int underlayPort() {
        return encrypted ? wireGuardPort() : port;
    }

    public int wireGuardPort() {
        return port + 1;
    }

    /** Returns the name of the engine's bridge, to which containers are connected. */
    public String bridge() {
        return bridge(vni);
    }

    public static String bridge(int vni) {
        return "sb" + vni;
    }

    /** Returns the name of the VXLAN interface, which connects the bridge to other hosts. */
    public String tunnel() {
        return tunnel(vni);
    }

    public static String tunnel(int vni) {
        return "sv" + vni;
    }

    private static OptionalInt number(String text) {
        return text.matches("[0-9]{1,8}") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
    }
}
