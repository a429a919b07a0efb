package org.skep.overlay;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;
import org.skep.overlay.config.OverlayNetwork;

/** Validates the options and subnets of an overlay network. */
final class OverlayValidator {

    /**
     * The accepted values of the option {@code encrypted}. Swarm mode checks only that the option is present, so all of
     * these values are in use.
     */
    private static final Set<String> TRUE_VALUES = Set.of("", "true", "yes", "on", "1");

    /** The minimum that RFC 791 requires every host to support. */
    private static final int MIN_MTU = 68;

    private static final int MAX_MTU = 65535;

    /** RFC 7348: 24 bits. */
    private static final int MAX_VNI = 0xffffff;

    private static final int MAX_IPV4_PREFIX = 29;
    private static final int MAX_IPV6_PREFIX = 126;

    private OverlayValidator() {}

    /** @throws SkepException if an option or subnet is invalid */
    static void check(NetworkDescription network) {
        new TreeMap<>(network.options()).entrySet().forEach(OverlayValidator::check);
        for (Subnet subnet : network.subnets()) {
            if (!subnet.cidr().contains(":")) {
                check(subnet);
            } else if (!network.ipv6()) {
                throw invalid("subnet " + subnet.cidr() + " is IPv6, but the network is not", "add --ipv6");
            } else {
                checkIpv6(subnet);
            }
        }
    }

    private static void check(Map.Entry<String, String> option) {
        String value = option.getValue();
        switch (option.getKey()) {
            case OverlayNetwork.ENCRYPTED -> {
                if (!TRUE_VALUES.contains(value.toLowerCase(Locale.ROOT))) {
                    throw SkepException.user(
                            "NETWORK_OPTION_INVALID",
                            "\"" + value + "\" is not a valid value for the option encrypted",
                            "use --opt encrypted, or omit the option for an unencrypted network");
                }
            }
            case OverlayNetwork.MTU -> checkNumber(value, MIN_MTU, MAX_MTU, "an MTU");
            case OverlayNetwork.VNI -> checkNumber(value, 1, MAX_VNI, "a VXLAN ID");
            default ->
                throw SkepException.user(
                        "NETWORK_OPTION_UNKNOWN",
                        "the overlay driver has no option \"" + option.getKey() + "\"",
                        "the supported options are " + OverlayNetwork.ENCRYPTED + ", " + OverlayNetwork.MTU + " and "
                                + OverlayNetwork.VNI);
        }
    }

    private static void checkNumber(String value, int min, int max, String description) {
        if (!value.matches("[0-9]{1,8}") || Integer.parseInt(value) < min || Integer.parseInt(value) > max) {
            throw SkepException.user(
                    "NETWORK_OPTION_INVALID",
                    "\"" + value + "\" is not " + description,
                    "use a number from " + min + " to " + max);
        }
    }

    private static void check(Subnet subnet) {
        Cidr cidr = parseIpv4("subnet", subnet.cidr());
        if (cidr.prefix() > MAX_IPV4_PREFIX) {
            throw invalid("subnet " + subnet.cidr() + " is too small for hosts and tasks", "for instance 10.1.0.0/24");
        }
        if (!subnet.range().isEmpty() && !cidr.contains(parseIpv4("ip-range", subnet.range()))) {
            throw invalid("ip-range " + subnet.range() + " is not in subnet " + subnet.cidr(), "");
        }
        if (!subnet.gateway().isEmpty() && !cidr.contains(parseIpv4("gateway", subnet.gateway()))) {
            throw invalid("gateway " + subnet.gateway() + " is not in subnet " + subnet.cidr(), "");
        }
    }

    /**
     * Checks only the format and size of an IPv6 subnet. The range and the gateway have already been checked against
     * the subnet.
     */
    private static void checkIpv6(Subnet subnet) {
        Cidr cidr = Cidr.parseIpv6(subnet.cidr())
                .orElseThrow(() ->
                        invalid("\"" + subnet.cidr() + "\" is not a valid IPv6 subnet", "for instance fd00:1::/64"));
        if (cidr.prefix() > MAX_IPV6_PREFIX) {
            throw invalid("subnet " + subnet.cidr() + " is too small for hosts and tasks", "for instance fd00:1::/64");
        }
    }

    private static Cidr parseIpv4(String flag, String text) {
        return Cidr.parseIpv4(text)
                .orElseThrow(() -> invalid(
                        "\"" + text + "\" is not a valid IPv4 address for --" + flag,
                        "for instance " + (flag.equals("gateway") ? "10.1.0.1" : "10.1.0.0/24")));
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("SUBNET_INVALID", message, hint);
    }
}
