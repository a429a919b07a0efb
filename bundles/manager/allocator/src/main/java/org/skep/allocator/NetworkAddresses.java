package org.skep.allocator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;

/**
 * Allocates the addresses of one network. Each holder (a task, service or node) gets one address per IP family.
 *
 * <p>A node gets its address only when a task is assigned to the node, and the task cannot start without that address.
 * One extra address is therefore kept free for each unassigned task, up to the number of nodes that have no address
 * yet.
 */
final class NetworkAddresses {

    /** All nodes' address ranges for standalone containers together take at most a quarter of the free addresses. */
    private static final int CONTAINER_RANGE_DIVISOR = 4;

    private static final int MAX_RANGE_SIZE = 64;

    /**
     * Limits the combined size of all nodes' container ranges, because each node keeps an entry for every address in
     * the other nodes' ranges.
     */
    private static final int MAX_TOTAL_RANGE_SIZE = 1 << 14;

    private final String name;
    private final List<Subnet> subnets;
    private final Set<String> attachedNodes = new HashSet<>();
    private final Set<String> unassignedTasks = new HashSet<>();

    NetworkAddresses(Network network) {
        name = network.getSpec().getAnnotations().getName();
        List<IPAMConfig> configs = network.getIpam().getConfigsList();
        // Use the first IPv4 subnet and, if IPv6 is enabled, the first IPv6 subnet.
        subnets = Stream.of(true, false)
                .filter(ipv4 -> ipv4 || network.getSpec().getIpv6Enabled())
                .flatMap(ipv4 -> configs.stream()
                        .filter(config -> isIpv4(config) == ipv4)
                        .limit(1))
                .map(Subnet::new)
                .toList();
    }

    static boolean isIpv4(IPAMConfig config) {
        return Cidr.parse(config.getSubnet())
                .filter(subnet -> subnet.bits() == Cidr.IPV4_BITS)
                .isPresent();
    }

    /**
     * Allocates a task's addresses.
     *
     * @param requested the task's static addresses; an IP family without a static address gets a dynamic address
     * @param nodeCount the number of nodes in the swarm
     */
    List<String> allocateForTask(String taskId, List<String> requested, int nodeCount) throws NotAllocatableException {
        List<String> allocated =
                allocate(taskId, requested, Math.min(unassignedTasks.size() + 1, nodeCount - attachedNodes.size()));
        unassignedTasks.add(taskId);
        return allocated;
    }

    List<String> allocateForService(String serviceId, int nodeCount) throws NotAllocatableException {
        return allocate(serviceId, List.of(), Math.min(unassignedTasks.size(), nodeCount - attachedNodes.size()));
    }

    List<String> allocateForNode(String nodeId) throws NotAllocatableException {
        List<String> allocated = allocate(nodeId, List.of(), /* reserve= */ 0);
        attachedNodes.add(nodeId);
        return allocated;
    }

    /**
     * Allocates a node's address ranges for standalone containers, leaving most addresses free.
     *
     * @param attachment receives one range per IP family, or none if too few addresses are free
     */
    void allocateContainerRanges(String nodeId, NetworkAttachment.Builder attachment, int nodeCount) {
        int free = subnets.stream().mapToInt(Subnet::freeCount).min().orElse(0);
        int addressesPerNode = Math.min(free / CONTAINER_RANGE_DIVISOR, MAX_TOTAL_RANGE_SIZE) / Math.max(nodeCount, 1);
        for (Subnet subnet : subnets) {
            subnet.allocateRange(nodeId, Math.min(addressesPerNode, MAX_RANGE_SIZE))
                    .ifPresent(range -> {
                        if (range.bits() == Cidr.IPV4_BITS) {
                            attachment.setContainerRange(range.toString());
                        } else {
                            attachment.setIpv6ContainerRange(range.toString());
                        }
                    });
        }
    }

    private void forEachRange(NetworkAttachment attachment, BiConsumer<Subnet, Cidr> action) {
        Stream.of(attachment.getContainerRange(), attachment.getIpv6ContainerRange())
                .flatMap(text -> Cidr.parse(text).stream())
                .forEach(range -> subnets.stream()
                        .filter(subnet -> subnet.contains(range))
                        .forEach(subnet -> action.accept(subnet, range)));
    }

    /** @param reserve the number of addresses that must remain free */
    private List<String> allocate(String holder, List<String> requested, int reserve) throws NotAllocatableException {
        List<String> allocated = new ArrayList<>();
        try {
            for (String address : requested) {
                allocated.add(allocateRequested(holder, address));
            }
            for (Subnet subnet : subnets) {
                if (allocated.stream().flatMap(text -> parse(text).stream()).noneMatch(subnet::contains)) {
                    allocated.add(allocateAny(subnet, holder, reserve));
                }
            }
            return allocated;
        } catch (NotAllocatableException e) {
            release(holder, allocated);
            throw e;
        }
    }

    private String allocateAny(Subnet subnet, String holder, int reserve) throws NotAllocatableException {
        if (subnet.freeCount() <= Math.max(reserve, 0)) {
            throw new NotAllocatableException("no free address in network " + name + " (" + subnet + ")");
        }
        return subnet.allocate(holder);
    }

    private String allocateRequested(String holder, String text) throws NotAllocatableException {
        Cidr address = parse(text)
                .orElseThrow(() -> new NotAllocatableException("invalid address \"" + text + "\" in network " + name));
        for (Subnet subnet : subnets) {
            if (subnet.contains(address)) {
                if (subnet.claim(address, holder)) {
                    return subnet.toCidrString(address);
                }
                throw new NotAllocatableException(
                        "address " + text + " is already in use in network " + name, subnet.holder(address));
            }
        }
        throw new NotAllocatableException("address " + text + " is not in network " + name + " "
                + subnets.stream().map(Subnet::toString).collect(Collectors.joining(", ", "(", ")")));
    }

    private static Optional<Cidr> parse(String address) {
        return Cidr.parse(address).or(() -> Cidr.parseAddress(address));
    }

    /** Returns the IDs of the holders of these addresses. */
    List<String> holders(Collection<String> addresses) {
        return addresses.stream()
                .flatMap(address -> parse(address).stream())
                .flatMap(address -> subnets.stream()
                        .filter(subnet -> subnet.contains(address))
                        .map(subnet -> subnet.holder(address)))
                .toList();
    }

    /** @return whether the holder now has all of these addresses */
    boolean claim(String holder, Collection<String> addresses) {
        boolean allClaimed = true;
        for (String address : addresses) {
            Optional<Cidr> parsed = parse(address);
            allClaimed &= subnets.stream()
                    .anyMatch(subnet ->
                            parsed.filter(subnet::contains).isPresent() && subnet.claim(parsed.get(), holder));
        }
        return allClaimed;
    }

    /** Reserves the static addresses that a service specifies for its tasks. */
    void reserveStatic(String serviceId, Collection<String> addresses) {
        forEachAddress(addresses, (subnet, address) -> subnet.reserveStatic(address, serviceId));
    }

    void releaseStatic(String serviceId, Collection<String> addresses) {
        forEachAddress(addresses, (subnet, address) -> subnet.releaseStatic(address, serviceId));
    }

    private void forEachAddress(Collection<String> addresses, BiConsumer<Subnet, Cidr> action) {
        for (String text : addresses) {
            parse(text)
                    .ifPresent(address -> subnets.stream()
                            .filter(subnet -> subnet.contains(address))
                            .forEach(subnet -> action.accept(subnet, address)));
        }
    }

    /** Records a task whose addresses are already allocated. */
    void addTask(String taskId, Collection<String> addresses, boolean assigned) {
        claim(taskId, addresses);
        if (assigned) {
            unassignedTasks.remove(taskId);
        } else {
            unassignedTasks.add(taskId);
        }
    }

    void addNode(String nodeId, NetworkAttachment attachment) {
        claim(nodeId, attachment.getAddressesList());
        forEachRange(attachment, (subnet, range) -> subnet.claimRange(range, nodeId));
        attachedNodes.add(nodeId);
    }

    void removeNode(String nodeId, NetworkAttachment attachment) {
        release(nodeId, attachment.getAddressesList());
        forEachRange(attachment, (subnet, range) -> subnet.releaseRange(range, nodeId));
    }

    boolean hasNode(String nodeId) {
        return attachedNodes.contains(nodeId);
    }

    /** Continues allocation after these addresses. */
    void continueAfter(Collection<String> addresses) {
        forEachAddress(addresses, Subnet::continueAfter);
    }

    void release(String holder, Collection<String> addresses) {
        forEachAddress(addresses, (subnet, address) -> subnet.release(address, holder));
        attachedNodes.remove(holder);
        unassignedTasks.remove(holder);
    }

    @Override
    public String toString() {
        return name + " (" + subnets.get(0) + ")";
    }
}
