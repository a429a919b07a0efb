package org.skep.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDescription.Subnet;

/** Validates the options and subnets of a bridge network. */
final class BridgeValidator {

    /**
     * Any option with this prefix is allowed, because each engine version adds new options. Options without the prefix
     * are rejected, because the engine would silently ignore them.
     */
    private static final String OPTION_PREFIX = "com.docker.network.";

    private static final String MTU_OPTION = "com.docker.network.driver.mtu";
    private static final int MIN_MTU = 68;
    private static final int MAX_MTU = 65535;

    private BridgeValidator() {}

    /** @throws SkepException if an option or subnet is invalid */
    static void check(NetworkDescription network) {
        new TreeMap<>(network.options()).entrySet().forEach(BridgeValidator::checkOption);
        List<Cidr> seen = new ArrayList<>();
        for (Subnet subnet : network.subnets()) {
            Cidr subnetCidr = parseCidr("subnet", subnet.cidr());
            checkRangeAndGateway(subnet, subnetCidr);
            if (subnetCidr.isIpv6() && !network.ipv6()) {
                throw invalid("subnet " + subnet.cidr() + " is IPv6, but the network is not", "add --ipv6");
            }
            if (seen.stream().anyMatch(subnetCidr::overlaps)) {
                throw invalid("subnet " + subnet.cidr() + " overlaps another subnet of this network", "");
            }
            seen.add(subnetCidr);
        }
    }

    private static void checkRangeAndGateway(Subnet subnet, Cidr subnetCidr) {
        if (!subnet.range().isEmpty() && !subnetCidr.contains(parseCidr("ip-range", subnet.range()))) {
            throw invalid("ip-range " + subnet.range() + " is not in subnet " + subnet.cidr(), "");
        }
        if (!subnet.gateway().isEmpty()) {
            Cidr gateway = Cidr.parseAddress(subnet.gateway())
                    .orElseThrow(() -> invalid(
                            "\"" + subnet.gateway() + "\" is not a valid address for --gateway",
                            "for instance 10.1.0.1"));
            if (!subnetCidr.contains(gateway)) {
                throw invalid("gateway " + subnet.gateway() + " is not in subnet " + subnet.cidr(), "");
            }
        }
    }

    private static Cidr parseCidr(String flag, String cidr) {
        return Cidr.parse(cidr)
                .orElseThrow(() -> invalid(
                        "\"" + cidr + "\" is not a valid address range for --" + flag, "for instance 10.1.0.0/24"));
    }

    private static void checkOption(Map.Entry<String, String> option) {
        if (!option.getKey().startsWith(OPTION_PREFIX)) {
            throw SkepException.user(
                    "NETWORK_OPTION_UNKNOWN",
                    "the bridge driver has no option \"" + option.getKey() + "\"",
                    "options begin with " + OPTION_PREFIX + ", for instance " + MTU_OPTION);
        }
        if (option.getKey().equals(MTU_OPTION) && !isMtu(option.getValue())) {
            throw SkepException.user(
                    "NETWORK_OPTION_INVALID",
                    "\"" + option.getValue() + "\" is not an MTU",
                    "use a number from " + MIN_MTU + " to " + MAX_MTU);
        }
    }

    private static boolean isMtu(String value) {
        return value.matches("[0-9]{2,5}") && Integer.parseInt(value) >= MIN_MTU && Integer.parseInt(value) <= MAX_MTU;
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("SUBNET_INVALID", message, hint);
    }
}
