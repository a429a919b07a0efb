package org.skep.api.network;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An IPv4 or IPv6 address with a prefix length. The value represents a range, such as {@code 10.0.0.0/24}, or an
 * address in a subnet, such as {@code 10.0.0.7/24}. Parsing never performs a DNS lookup.
 *
 * @param address the address as an unsigned number
 * @param bits the size of an address in this family: {@link #IPV4_BITS} or {@link #IPV6_BITS}
 * @param prefix the prefix length
 */
public record Cidr(BigInteger address, int bits, int prefix) {

    public static final int IPV4_BITS = 32;
    public static final int IPV6_BITS = 128;

    // These patterns must be strict, because InetAddress looks up any other text as a host name.
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|\\d{1,2})";
    private static final Pattern ADDRESS =
            Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]*");
    private static final Pattern PREFIX = Pattern.compile("\\d{1,3}");
    private static final Pattern ZERO_GROUPS = Pattern.compile("(?:^|:)0(?::0)+(?:$|:)");

    /** Returns a single address, with the full prefix length. */
    public static Cidr of(InetAddress address) {
        byte[] bytes = address.getAddress();
        return new Cidr(new BigInteger(1, bytes), bytes.length * Byte.SIZE, bytes.length * Byte.SIZE);
    }

    /** Parses {@code ADDRESS/PREFIX} of either family. Keeps the host bits; see {@link #network}. */
    public static Optional<Cidr> parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || !PREFIX.matcher(text.substring(slash + 1)).matches()) {
            return Optional.empty();
        }
        int prefix = Integer.parseInt(text.substring(slash + 1));
        return parseAddress(text.substring(0, slash))
                .filter(host -> prefix <= host.bits)
                .map(host -> new Cidr(host.address, host.bits, prefix));
    }

    /** Parses an address of either family that has no prefix length. */
    public static Optional<Cidr> parseAddress(String text) {
        try {
            return ADDRESS.matcher(text).matches() ? Optional.of(of(InetAddress.getByName(text))) : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Parses an IPv4 address with an optional prefix length, which defaults to 32. */
    public static Optional<Cidr> parseIpv4(String text) {
        return text.contains(":") ? Optional.empty() : parseWithOptionalPrefix(text);
    }

    /** Parses an IPv6 address with an optional prefix length, which defaults to 128. */
    public static Optional<Cidr> parseIpv6(String text) {
        return parseWithOptionalPrefix(text).filter(Cidr::isIpv6);
    }

    private static Optional<Cidr> parseWithOptionalPrefix(String text) {
        return text.contains("/") ? parse(text) : parseAddress(text);
    }

    public boolean isIpv6() {
        return bits == IPV6_BITS;
    }

    /** Returns the address alone, with the full prefix length. */
    public Cidr asHost() {
        return new Cidr(address, bits, bits);
    }

    /** Returns the range that contains the address, by clearing the host bits. */
    public Cidr network() {
        int hostBits = bits - prefix;
        return new Cidr(address.shiftRight(hostBits).shiftLeft(hostBits), bits, prefix);
    }

    /** Returns the highest address of the range. */
    public BigInteger last() {
        return network().address.add(BigInteger.ONE.shiftLeft(bits - prefix)).subtract(BigInteger.ONE);
    }

    /** Returns each address from this one to the end of the range, with the full prefix length. */
    public Stream<Cidr> addresses() {
        BigInteger last = last();
        return Stream.iterate(address, next -> next.compareTo(last) <= 0, next -> next.add(BigInteger.ONE))
                .map(next -> new Cidr(next, bits, bits));
    }

    /** Returns whether this range contains all of the other range. To test one address, pass its {@link #asHost}. */
    public boolean contains(Cidr other) {
        return bits == other.bits
                && other.prefix >= prefix
                && address.xor(other.address).bitLength() <= bits - prefix;
    }

    public boolean overlaps(Cidr other) {
        return contains(other) || other.contains(this);
    }

    public InetAddress toInetAddress() {
        byte[] raw = address.toByteArray();
        byte[] bytes = new byte[bits / Byte.SIZE];
        int length = Math.min(raw.length, bytes.length);
        System.arraycopy(raw, raw.length - length, bytes, bytes.length - length, length);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the address without the prefix length. IPv6 has all eight groups: {@code fd00:0:0:0:0:0:0:1}. */
    public String hostAddress() {
        return toInetAddress().getHostAddress();
    }

    /** Returns {@link #hostAddress} with the prefix length: {@code fd00:0:0:0:0:0:0:1/64}. */
    public String toExpandedString() {
        return hostAddress() + "/" + prefix;
    }

    /** Returns CIDR notation. IPv6 omits the longest run of zero groups: {@code fd00::1/64}. */
    @Override
    public String toString() {
        String expanded = hostAddress();
        String compressed = ZERO_GROUPS
                .matcher(expanded)
                .results()
                .map(MatchResult::group)
                .reduce((longest, next) -> next.length() > longest.length() ? next : longest)
                .map(zeros -> expanded.replaceFirst(zeros, "::"))
                .orElse(expanded);
        return compressed + "/" + prefix;
    }
}
