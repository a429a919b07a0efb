package org.skep.allocator;

import java.math.BigInteger;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.network.Cidr;
import org.skep.protocol.IPAMConfig;

/**
 * The addresses of one subnet and their holders. Dynamic addresses are allocated round-robin, so that a released
 * address is reused last.
 */
final class Subnet {

    /**
     * At most this many addresses of a large subnet, such as an IPv6 subnet, are allocatable, because each address
     * costs one bit of memory.
     */
    private static final int MAX_ADDRESSES = 1 << 20;

    /**
     * Stands for the holder of an address that no task, service or node holds. In {@link #holders}, this value marks
     * addresses that are never allocated: the network, broadcast, gateway and auxiliary addresses.
     */
    private static final String NO_HOLDER = "";

    private final Cidr subnet;
    private final BigInteger firstAllocatable;
    private final int allocatableCount;

    /** Has a bit set for each held or reserved address, by its offset from the first allocatable address. */
    private final BitSet takenOffsets = new BitSet();

    private final Map<BigInteger, String> holders = new HashMap<>();
    private final Map<BigInteger, Set<String>> reservedForServices = new HashMap<>();
    private int freeCount;
    private int nextOffset;

    /**
     * @param config must have a valid subnet. Its optional range ({@code --ip-range}) limits dynamic allocation to a
     *     part of the subnet.
     */
    Subnet(IPAMConfig config) {
        subnet = Cidr.parse(config.getSubnet()).orElseThrow().network();
        Cidr allocationRange = Cidr.parse(config.getRange()).orElse(subnet).network();
        firstAllocatable = allocationRange.address();
        allocatableCount = allocationRange
                        .last()
                        .subtract(firstAllocatable)
                        .min(BigInteger.valueOf(MAX_ADDRESSES - 1))
                        .intValue()
                + 1;
        freeCount = allocatableCount;
        claim(subnet.address(), NO_HOLDER);
        claim(subnet.last(), NO_HOLDER);
        reserve(config.getGateway());
        config.getReservedMap().values().forEach(this::reserve);
    }

    private void reserve(String address) {
        Cidr.parseAddress(address).ifPresent(reserved -> claim(reserved.address(), NO_HOLDER));
    }

    int freeCount() {
        return freeCount;
    }

    /** Allocates the next free address and returns it in CIDR notation. At least one address must be free. */
    String allocate(String holder) {
        int offset = takenOffsets.nextClearBit(nextOffset);
        if (offset >= allocatableCount) {
            offset = takenOffsets.nextClearBit(0);
        }
        nextOffset = offset + 1;
        BigInteger address = firstAllocatable.add(BigInteger.valueOf(offset));
        claim(address, holder);
        return toCidrString(new Cidr(address, subnet.bits(), subnet.bits()));
    }

    /**
     * Allocates an aligned block of addresses. The search starts at the end of the allocatable addresses, because
     * single addresses are allocated from the start.
     *
     * @param maxSize the maximum number of addresses
     */
    Optional<Cidr> allocateRange(String holder, int maxSize) {
        for (int length = Integer.highestOneBit(maxSize); length > 0; length /= 2) {
            for (int offset = allocatableCount - length; offset >= 0; offset -= length) {
                int existing = takenOffsets.nextSetBit(offset);
                if (existing < 0 || existing >= offset + length) {
                    Cidr block = new Cidr(
                            firstAllocatable.add(BigInteger.valueOf(offset)),
                            subnet.bits(),
                            subnet.bits() - Integer.numberOfTrailingZeros(length));
                    forEachAddress(block, address -> claim(address, holder));
                    return Optional.of(block);
                }
            }
        }
        return Optional.empty();
    }

    void claimRange(Cidr block, String holder) {
        forEachAddress(block, address -> claim(address, holder));
    }

    void releaseRange(Cidr block, String holder) {
        forEachAddress(block, address -> release(new Cidr(address, subnet.bits(), subnet.bits()), holder));
    }

    private static void forEachAddress(Cidr block, Consumer<BigInteger> action) {
        for (BigInteger address = block.address();
                address.compareTo(block.last()) <= 0;
                address = address.add(BigInteger.ONE)) {
            action.accept(address);
        }
    }

    /** Formats an address with the prefix length of the subnet. */
    String toCidrString(Cidr address) {
        return new Cidr(address.address(), subnet.bits(), subnet.prefix()).toString();
    }

    /** Continues allocation after this address. */
    void continueAfter(Cidr address) {
        offset(address.address()).ifPresent(offset -> nextOffset = offset + 1);
    }

    boolean contains(Cidr address) {
        return subnet.contains(new Cidr(address.address(), address.bits(), address.bits()));
    }

    /** @return whether the holder now has the address, including when the holder already had the address */
    boolean claim(Cidr address, String holder) {
        return claim(address.address(), holder);
    }

    private boolean claim(BigInteger address, String holder) {
        String existing = holders.putIfAbsent(address, holder);
        updateTaken(address);
        return existing == null || existing.equals(holder) && !holder.equals(NO_HOLDER);
    }

    /** Returns the ID of the address's holder, or an empty string. */
    String holder(Cidr address) {
        return holders.getOrDefault(address.address(), NO_HOLDER);
    }

    /** Releases the address, unless it has a different holder. */
    void release(Cidr address, String holder) {
        holders.remove(address.address(), holder);
        updateTaken(address.address());
    }

    /** Reserves an address for the tasks of a service, which excludes it from dynamic allocation. */
    void reserveStatic(Cidr address, String serviceId) {
        reservedForServices
                .computeIfAbsent(address.address(), any -> new HashSet<>())
                .add(serviceId);
        updateTaken(address.address());
    }

    void releaseStatic(Cidr address, String serviceId) {
        reservedForServices.computeIfPresent(address.address(), (any, services) -> {
            services.remove(serviceId);
            return services.isEmpty() ? null : services;
        });
        updateTaken(address.address());
    }

    private void updateTaken(BigInteger address) {
        boolean inUse = holders.containsKey(address) || reservedForServices.containsKey(address);
        offset(address).filter(offset -> takenOffsets.get(offset) != inUse).ifPresent(offset -> {
            takenOffsets.set(offset, inUse);
            freeCount += inUse ? -1 : 1;
        });
    }

    private Optional<Integer> offset(BigInteger address) {
        BigInteger offset = address.subtract(firstAllocatable);
        return offset.signum() >= 0 && offset.compareTo(BigInteger.valueOf(allocatableCount)) < 0
                ? Optional.of(offset.intValue())
                : Optional.empty();
    }

    @Override
    public String toString() {
        return subnet.toString();
    }
}
