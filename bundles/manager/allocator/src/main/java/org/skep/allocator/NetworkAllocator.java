package org.skep.allocator;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkOptions;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Cluster;
import org.skep.protocol.Driver;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMConfig.AddressFamily;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.rules.AttachableNetwork;
import org.skep.rules.VxlanIds;
import org.skep.store.TableIndex;
import org.skep.store.Transaction;
import org.skep.store.View;

/** Sets the driver state of networks, and allocates a subnet and a VXLAN ID (VNI) to overlay networks. */
final class NetworkAllocator implements PendingAllocations.ObjectAllocator {

    /**
     * The first VNI is far from the VNIs that Docker's swarm mode uses, because a host may have networks of both Skep
     * and swarm mode.
     */
    private static final int FIRST_VNI = 9_000_000;

    private static final int BLOCK_PREFIX = 24;
    private static final TableIndex<Network> BY_BLOCK =
            TableIndex.of(network -> subnets(network).map(NetworkAllocator::block));

    private final AllocationState allocations;
    private Optional<Cidr> lastSubnet = Optional.empty();
    private int lastVni;

    /** @param view the current state, from which allocation continues */
    NetworkAllocator(AllocationState allocations, View view) {
        this.allocations = allocations;
        view.networks().all().stream()
                .filter(NetworkAllocator::hasAllocatedSubnet)
                .filter(network -> network.getSpec().getIpam().getConfigsCount() == 0)
                .max(Comparator.comparingLong(
                        network -> network.getMeta().getVersion().getIndex()))
                .ifPresent(newest -> lastSubnet = subnets(newest).findFirst());
        lastVni = new VxlanIds(view).highest();
    }

    /** Returns whether the network is swarm-scoped and ready for address allocation. */
    static boolean hasAllocatedSubnet(Network network) {
        return network.getSpansSwarm()
                && network.getDriverState().containsOptions(NetworkOptions.VXLAN_ID)
                && network.getIpam().getConfigsList().stream().anyMatch(NetworkAddresses::isIpv4);
    }

    @Override
    public boolean isAllocated(View view, String id) {
        return view.networks()
                .get(id)
                .map(network -> network.getSpansSwarm() ? hasAllocatedSubnet(network) : network.hasDriverState())
                .orElse(true);
    }

    @Override
    public void allocate(Transaction tx, String id) throws NotAllocatableException {
        if (isAllocated(tx, id)) {
            return;
        }
        Network network = withDriverState(tx.networks().get(id).orElseThrow());
        if (network.getSpansSwarm()) {
            network = network.toBuilder()
                    .setIpam(allocateIpam(tx, network))
                    .setDriverState(network.getDriverState().toBuilder()
                            .putOptions(NetworkOptions.VXLAN_ID, allocateVni(tx, network)))
                    .build();
            allocations.add(network);
        }
        tx.update(network);
    }

    private static Network withDriverState(Network network) {
        if (network.hasDriverState()) {
            return network;
        }
        Driver.Builder driver = network.getSpec().getDriverConfig().toBuilder();
        if (driver.getName().isEmpty()) {
            driver.setName(PredefinedNetworks.BRIDGE);
        }
        return network.toBuilder().setDriverState(driver).build();
    }

    private IPAMOptions allocateIpam(View view, Network network) throws NotAllocatableException {
        IPAMOptions requested = network.getSpec().getIpam();
        IPAMOptions.Builder ipam = requested.toBuilder().clearConfigs();
        if (requested.getConfigsList().stream().noneMatch(NetworkAddresses::isIpv4)) {
            ipam.addConfigs(IPAMConfig.newBuilder()
                    .setFamily(AddressFamily.IPV4)
                    .setSubnet(allocateSubnet(view, network).toString()));
        }
        if (network.getSpec().getIpv6Enabled()
                && requested.getConfigsList().stream().allMatch(NetworkAddresses::isIpv4)) {
            ipam.addConfigs(IPAMConfig.newBuilder()
                    .setFamily(AddressFamily.IPV6)
                    .setSubnet(AddressPool.uniqueLocalSubnet(network.getId()).toString()));
        }
        for (IPAMConfig config : requested.getConfigsList()) {
            ipam.addConfigs(config.toBuilder()
                    .setFamily(NetworkAddresses.isIpv4(config) ? AddressFamily.IPV4 : AddressFamily.IPV6));
        }
        ipam.getConfigsBuilderList().stream()
                .filter(config -> config.getGateway().isEmpty())
                .forEach(config -> config.setGateway(firstAddress(config.getSubnet())));
        return ipam.build();
    }

    /**
     * Returns the subnet's first host address, which is the gateway by convention. The address is reserved but not
     * used, because each node has its own gateway address.
     */
    private static String firstAddress(String subnet) {
        Cidr range = Cidr.parse(subnet).orElseThrow().network();
        return new Cidr(range.address().add(BigInteger.ONE), range.bits(), range.bits())
                .toString()
                .replaceFirst("/.*", "");
    }

    private Cidr allocateSubnet(View view, Network network) throws NotAllocatableException {
        AddressPool pool = AddressPool.of(view.cluster().orElse(Cluster.getDefaultInstance()));
        Set<Cidr> ofHosts = view.nodes().all().stream()
                .flatMap(NetworkAllocator::hostRanges)
                .collect(Collectors.toSet());
        Function<Cidr, Stream<Cidr>> taken = candidate -> Stream.concat(ofHosts.stream(), subnetsNear(view, candidate));
        int minAddresses = network.getSpec().getAttachable()
                ? AttachableNetwork.addresses(view.nodes().size())
                : 1;
        Cidr subnet = pool.findFreeSubnet(network.getSpec().getIngress(), minAddresses, taken, lastSubnet)
                .orElseThrow(() -> new NotAllocatableException("no free subnet for network " + Names.of(network)
                        + ": other networks and the nodes' own subnets use all of " + pool));
        lastSubnet = Optional.of(subnet);
        return subnet;
    }

    /** Returns at least the subnets that overlap the candidate. */
    private static Stream<Cidr> subnetsNear(View view, Cidr candidate) {
        Indexed<Network> byBlock = view.networks().by(BY_BLOCK);
        String block = block(candidate);
        return (block.isEmpty() ? byBlock.stream() : Stream.of("", block).flatMap(byBlock::get))
                .flatMap(NetworkAllocator::subnets);
    }

    /** Returns the /24 that contains the subnet; empty for a larger subnet. */
    private static String block(Cidr subnet) {
        return subnet.prefix() < BLOCK_PREFIX
                ? ""
                : new Cidr(subnet.address(), subnet.bits(), BLOCK_PREFIX)
                        .network()
                        .toString();
    }

    /** The first node's address is known before the node reports its routes. */
    private static Stream<Cidr> hostRanges(Node node) {
        return Stream.concat(
                Cidr.parseAddress(node.getStatus().getAddr()).stream(),
                node.getDescription().getNetworking().getSubnetsList().stream()
                        .flatMap(text -> Cidr.parse(text).stream()));
    }

    private static Stream<Cidr> subnets(Network network) {
        return Stream.of(network.getIpam(), network.getSpec().getIpam())
                .flatMap(ipam -> ipam.getConfigsList().stream())
                .flatMap(config -> Cidr.parse(config.getSubnet()).stream());
    }

    private String allocateVni(View view, Network network) throws NotAllocatableException {
        VxlanIds ids = new VxlanIds(view);
        String requested = network.getDriverState().getOptionsOrDefault(NetworkOptions.VXLAN_ID, "");
        if (!requested.isEmpty()) {
            Network owner = VxlanIds.of(network.getDriverState()).stream()
                    .flatMap(ids::networks)
                    .filter(other -> other.hasDriverState() && !other.getId().equals(network.getId()))
                    .findFirst()
                    .orElse(null);
            if (owner != null) {
                throw new NotAllocatableException("cannot allocate network " + Names.of(network) + ": VXLAN ID "
                        + requested + " is already in use by network " + Names.of(owner));
            }
            return requested;
        }
        do {
            lastVni = lastVni < FIRST_VNI || lastVni == VxlanIds.MAX ? FIRST_VNI : lastVni + 1;
        } while (ids.networks(lastVni).findAny().isPresent());
        return Integer.toString(lastVni);
    }
}
