package org.skep.control.server.network;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkOptions;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.validation.SpecLimits;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.NetworkSpec;

/** Validates a network specification without reading the cluster state. */
final class NetworkValidator {

    private static final String DEFAULT_IPAM = "default";

    private NetworkValidator() {}

    static void check(NetworkSpec spec) {
        SpecLimits.checkSize("network", spec);
        NameValidator.checkDnsLabel("network", spec.getAnnotations().getName());
        SpecLimits.checkLabels("network", spec.getAnnotations().getLabelsMap());
        if (spec.getIngress() && spec.getAttachable()) {
            throw invalid("an ingress network cannot be attachable", "");
        }
        if (spec.hasNetwork()) {
            NameValidator.checkFileLike("configuration network", spec.getNetwork());
        }
        String ipam = spec.getIpam().getDriver().getName();
        if (!ipam.isEmpty() && !ipam.equals(DEFAULT_IPAM)) {
            throw ControlErrors.notSupported("the IPAM driver \"" + ErrorValues.sanitize(ipam) + "\"", "default");
        }
        List<Cidr> subnets = new ArrayList<>();
        for (IPAMConfig config : spec.getIpam().getConfigsList()) {
            Cidr subnet = checkConfig(config);
            if (subnets.stream().anyMatch(subnet::overlaps)) {
                throw invalid("subnet " + config.getSubnet() + " overlaps with another one of the same network", "");
            }
            subnets.add(subnet);
        }
    }

    /** Checks the options that depend on whether the network is swarm-scoped or local to each host. */
    static void checkScope(NetworkSpec spec, boolean spansSwarm) {
        String driver = spec.getDriverConfig().getName();
        List<IPAMConfig> subnets = spec.getIpam().getConfigsList();
        if (spec.getIngress() && spec.getDriverConfig().containsOptions(NetworkOptions.ENCRYPTED)) {
            throw invalid(
                    "an ingress network cannot be encrypted with an option", "use \"swarm update --encrypt-ingress\"");
        }
        if (!spansSwarm) {
            if (spec.getIngress()) {
                throw invalid(
                        "an ingress network must be swarm-scoped, and " + driver + " networks are not",
                        "use -d overlay");
            }
            if (subnets.stream().anyMatch(config -> config.getReservedCount() > 0)) {
                throw ControlErrors.notSupported("an auxiliary address on a " + driver + " network", "");
            }
            return;
        }
        // Allow one subnet for each address family. The address length in bits identifies the family.
        long families = subnets.stream()
                .flatMap(config -> Cidr.parse(config.getSubnet()).stream())
                .map(Cidr::bits)
                .distinct()
                .count();
        if (families < subnets.size()) {
            throw ControlErrors.notSupported("a second subnet on an overlay network", "use one larger subnet");
        }
    }

    private static Cidr checkConfig(IPAMConfig config) {
        if (config.getSubnet().isEmpty()) {
            throw invalid("a range or gateway needs a subnet", "--subnet ADDRESS/BITS");
        }
        Cidr subnet = Cidr.parse(config.getSubnet())
                .orElseThrow(() -> invalid(
                        "invalid subnet \"" + ErrorValues.sanitize(config.getSubnet()) + "\"", "such as 10.1.0.0/24"));
        if (!subnet.equals(subnet.network())) {
            throw invalid("invalid subnet " + config.getSubnet(), "it should be " + subnet.network());
        }
        if (!config.getRange().isEmpty()
                && Cidr.parse(config.getRange()).filter(subnet::contains).isEmpty()) {
            throw invalid(
                    "invalid range \"" + ErrorValues.sanitize(config.getRange()) + "\"",
                    "a part of " + config.getSubnet());
        }
        if (!config.getGateway().isEmpty()) {
            checkAddress("gateway", config.getGateway(), config, subnet);
        }
        config.getReservedMap().forEach((name, address) -> checkAddress("auxiliary address", address, config, subnet));
        return subnet;
    }

    private static void checkAddress(String field, String address, IPAMConfig config, Cidr subnet) {
        if (Cidr.parseAddress(address).filter(subnet::contains).isEmpty()) {
            throw invalid(
                    "invalid " + field + " \"" + ErrorValues.sanitize(address) + "\"",
                    "an address in " + config.getSubnet());
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_NETWORK", message, hint);
    }
}
