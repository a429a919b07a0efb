package org.skep.allocator;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.network.Cidr;
import org.skep.protocol.Cluster;

/**
 * The default address pool, from which networks get their subnets.
 *
 * @param subnetPrefixLength the prefix length of each subnet
 */
record AddressPool(List<Cidr> ranges, int subnetPrefixLength) {

    private static final Cidr DEFAULT_RANGE = Cidr.parse("10.0.0.0/8").orElseThrow();
    /**
     * Providers use the start and the upper half of the default range for private networks, and a host often has no
     * route that shows the whole private network. Other networks follow the ingress network.
     */
    private static final Cidr PREFERRED_INGRESS = Cidr.parse("10.60.0.0/16").orElseThrow();

    private static final int DEFAULT_PREFIX = 24;

    /** The first eight bits of a unique local IPv6 address. */
    private static final BigInteger UNIQUE_LOCAL_PREFIX = BigInteger.valueOf(0xfd);

    /**
     * By default the ingress subnet is 1/256 of its pool range, such as a /16 in a /8. The ingress subnet is never
     * smaller than an ordinary subnet.
     */
    private static final int INGRESS_PREFIX_INCREMENT = 8;

    static AddressPool of(Cluster cluster) {
        List<Cidr> ranges = cluster.getDefaultAddressPoolList().stream()
                .flatMap(text -> Cidr.parse(text).stream())
                .filter(range -> range.bits() == Cidr.IPV4_BITS)
                .map(Cidr::network)
                .toList();
        return new AddressPool(
                ranges.isEmpty() ? List.of(DEFAULT_RANGE) : ranges,
                cluster.getSubnetSize() == 0 ? DEFAULT_PREFIX : cluster.getSubnetSize());
    }

    /**
     * Derives a unique local IPv6 subnet (RFC 4193) from the network ID. Collisions are negligible, even across swarms.
     */
    static Cidr uniqueLocalSubnet(String networkId) {
        UUID hash = UUID.nameUUIDFromBytes(networkId.getBytes(StandardCharsets.UTF_8));
        BigInteger upper64Bits = BigInteger.valueOf(hash.getMostSignificantBits() >>> Byte.SIZE)
                .or(UNIQUE_LOCAL_PREFIX.shiftLeft(Long.SIZE - Byte.SIZE));
        return new Cidr(upper64Bits.shiftLeft(Long.SIZE), 2 * Long.SIZE, Long.SIZE);
    }

    /**
     * Finds a subnet that overlaps no subnet in use.
     *
     * @param ingress whether the subnet is for the ingress network, which is larger because it contains all nodes and
     *     all tasks with published ports
     * @param minAddresses the minimum number of addresses; if no subnet that large is free, the result has the pool's
     *     default size
     * @param taken returns at least the subnets in use that overlap a candidate
     * @param lastAllocated the most recently allocated subnet; the search starts after that subnet
     */
    Optional<Cidr> findFreeSubnet(
            boolean ingress, int minAddresses, Function<Cidr, Stream<Cidr>> taken, Optional<Cidr> lastAllocated) {
        if (ingress) {
            for (Cidr range : ranges) {
                int prefixLength = Math.min(subnetPrefixLength, range.prefix() + INGRESS_PREFIX_INCREMENT);
                Cidr start = range.equals(DEFAULT_RANGE) ? PREFERRED_INGRESS : range;
                Optional<Cidr> large = search(range, start.address(), prefixLength, taken)
                        .or(() -> search(range, range.address(), prefixLength, taken));
                if (large.isPresent()) {
                    return large;
                }
            }
        }
        int prefixLength = Math.min(
                subnetPrefixLength,
                Cidr.IPV4_BITS - BigInteger.valueOf(minAddresses - 1L).bitLength());
        List<Cidr> largeEnough =
                ranges.stream().filter(range -> range.prefix() <= prefixLength).toList();
        return searchRoundRobin(largeEnough, prefixLength, taken, lastAllocated)
                .or(() -> searchRoundRobin(ranges, subnetPrefixLength, taken, lastAllocated));
    }

    private static Optional<Cidr> searchRoundRobin(
            List<Cidr> ranges, int prefixLength, Function<Cidr, Stream<Cidr>> taken, Optional<Cidr> lastAllocated) {
        for (Cidr range : ranges) {
            Optional<Cidr> later = lastAllocated
                    .filter(range::contains)
                    .flatMap(previous -> search(range, previous.last().add(BigInteger.ONE), prefixLength, taken));
            if (later.isPresent()) {
                return later;
            }
        }
        return ranges.stream()
                .flatMap(range -> search(range, range.address(), prefixLength, taken).stream())
                .findFirst();
    }

    private static Optional<Cidr> search(
            Cidr range, BigInteger from, int requestedPrefixLength, Function<Cidr, Stream<Cidr>> taken) {
        int prefixLength = Math.max(requestedPrefixLength, range.prefix());
        // Start with the first aligned subnet at or after "from".
        BigInteger size = BigInteger.ONE.shiftLeft(range.bits() - prefixLength);
        Cidr candidate = new Cidr(from.add(size).subtract(BigInteger.ONE), range.bits(), prefixLength).network();
        while (range.contains(candidate)) {
            Optional<BigInteger> overlapEnd = taken.apply(candidate)
                    .filter(candidate::overlaps)
                    .map(Cidr::last)
                    .max(Comparator.naturalOrder());
            if (overlapEnd.isEmpty()) {
                return Optional.of(candidate);
            }
            candidate = new Cidr(
                    overlapEnd.get().max(candidate.last()).add(BigInteger.ONE), candidate.bits(), candidate.prefix());
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return ranges.stream().map(Cidr::toString).collect(Collectors.joining(", "));
    }
}
