package org.skep.protocol;

import java.math.BigInteger;
import java.util.Optional;

/**
 * An IP address with a prefix length.
 *
 * @deprecated Use {@link org.skep.api.network.Cidr}, which has the same members.
 */
@Deprecated
public record Cidr(BigInteger address, int bits, int prefix) {

    public static final int IPV4_BITS = org.skep.api.network.Cidr.IPV4_BITS;

    public static Optional<Cidr> parse(String text) {
        return org.skep.api.network.Cidr.parse(text).map(Cidr::wrap);
    }

    public static Optional<Cidr> parseAddress(String text) {
        return org.skep.api.network.Cidr.parseAddress(text).map(Cidr::wrap);
    }

    public Cidr network() {
        return wrap(unwrap().network());
    }

    public BigInteger last() {
        return unwrap().last();
    }

    public boolean contains(Cidr other) {
        return unwrap().contains(other.unwrap());
    }

    public boolean overlaps(Cidr other) {
        return unwrap().overlaps(other.unwrap());
    }

    @Override
    public String toString() {
        return unwrap().toString();
    }

    private static Cidr wrap(org.skep.api.network.Cidr cidr) {
        return new Cidr(cidr.address(), cidr.bits(), cidr.prefix());
    }

    private org.skep.api.network.Cidr unwrap() {
        return new org.skep.api.network.Cidr(address, bits, prefix);
    }
}
