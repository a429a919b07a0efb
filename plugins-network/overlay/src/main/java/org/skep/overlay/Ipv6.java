package org.skep.overlay;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An address of IPv6, which has many spellings and here one, and how many of its first bits are the network's.
 *
 * @param address as Java writes it
 */
record Ipv6(String address, int bits) {

    private static final int ALL_BITS = 128;

    /** Reads CIDR notation; without a length, an address stands for itself. */
    static Optional<Ipv6> parse(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        String bits = slash < 0 ? String.valueOf(ALL_BITS) : text.substring(slash + 1);
        // Anything else would be looked up as a name.
        if (!address.matches("[0-9a-fA-F.]*:[0-9a-fA-F:.]*") || !bits.matches("[0-9]{1,3}")) {
            return Optional.empty();
        }
        try {
            Ipv6 parsed = new Ipv6(InetAddress.getByName(address).getHostAddress(), Integer.parseInt(bits));
            return parsed.bits <= ALL_BITS ? Optional.of(parsed) : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Without its network. */
    Ipv6 alone() {
        return new Ipv6(address, ALL_BITS);
    }

    /** The range that the address is in. */
    Ipv6 network() {
        BigInteger prefix = value().shiftRight(ALL_BITS - bits).shiftLeft(ALL_BITS - bits);
        return new Ipv6(
                IntStream.range(0, ALL_BITS / Short.SIZE)
                        .mapToObj(group -> prefix.shiftRight(ALL_BITS - Short.SIZE * (group + 1)))
                        .map(group -> Integer.toHexString(group.intValue() & 0xffff))
                        .collect(Collectors.joining(":")),
                bits);
    }

    /** The addresses of a range for containers: it is short, so that only the last part of them differs. */
    List<Ipv6> all() {
        int last = address.lastIndexOf(':') + 1;
        int first = Integer.parseInt(address.substring(last), 16);
        return IntStream.range(first, first + (1 << ALL_BITS - bits))
                .mapToObj(part -> new Ipv6(address.substring(0, last) + Integer.toHexString(part), ALL_BITS))
                .toList();
    }

    /** Whether an address is in this range, whatever its own network. */
    boolean contains(Ipv6 other) {
        return value().xor(other.value()).shiftRight(ALL_BITS - bits).signum() == 0;
    }

    private BigInteger value() {
        try {
            return new BigInteger(1, InetAddress.getByName(address).getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return address + "/" + bits;
    }
}
