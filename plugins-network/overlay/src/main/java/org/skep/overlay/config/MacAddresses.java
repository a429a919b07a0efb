package org.skep.overlay.config;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Optional;
import org.skep.api.network.Cidr;

/** Derives MAC addresses on overlay networks from IPv4 addresses, so that no host has to learn them. */
public final class MacAddresses {

    /** The same prefix as in the addresses that Docker derives. */
    private static final String PREFIX = "02:42:";

    private MacAddresses() {}

    public static String of(Cidr ipv4) {
        return PREFIX
                + HexFormat.ofDelimiter(":").formatHex(ipv4.toInetAddress().getAddress());
    }

    /** Reverses {@link #of}. Returns empty for any other MAC address. */
    public static Optional<Cidr> toIpv4(String mac) {
        if (!mac.matches("02:42(:[0-9a-f]{2}){4}")) {
            return Optional.empty();
        }
        BigInteger address = new BigInteger(mac.substring(PREFIX.length()).replace(":", ""), 16);
        return Optional.of(new Cidr(address, Cidr.IPV4_BITS, Cidr.IPV4_BITS));
    }
}
