package org.skep.docker.json;

import java.util.Map;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMConfig.AddressFamily;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;

/** Converts networks to and from Docker API JSON. */
public final class NetworkTree {

    private static final String DEFAULT_IPAM_DRIVER = "default";

    private static final Shape<IPAMConfig, IPAMConfig.Builder> SUBNET = Shape.of(
                    IPAMConfig::newBuilder, IPAMConfig.Builder::build)
            .putIfNotEmpty("Subnet", Form.TEXT, IPAMConfig::getSubnet, (config, subnet) -> config.setSubnet(subnet)
                    .setFamily(subnet.contains(":") ? AddressFamily.IPV6 : AddressFamily.IPV4))
            .putIfNotEmpty("IPRange", Form.TEXT, IPAMConfig::getRange, IPAMConfig.Builder::setRange)
            .putIfNotEmpty("Gateway", Form.TEXT, IPAMConfig::getGateway, IPAMConfig.Builder::setGateway)
            .putIfNotEmpty(
                    "AuxiliaryAddresses", Form.LABELS, IPAMConfig::getReservedMap, IPAMConfig.Builder::putAllReserved);
    private static final Shape<NetworkSpec, NetworkSpec.Builder> CREATE_REQUEST = Shape.of(
                    NetworkSpec::newBuilder, NetworkSpec.Builder::build)
            .withAnnotations(NetworkSpec::getAnnotations, NetworkSpec.Builder::getAnnotationsBuilder)
            .requestOnly("Driver", Form.TEXT, (spec, name) -> spec.getDriverConfigBuilder()
                    .setName(name))
            .requestOnly("Options", Form.LABELS, (spec, options) -> spec.getDriverConfigBuilder()
                    .putAllOptions(options))
            .requestOnly("EnableIPv6", Form.SWITCH, NetworkSpec.Builder::setIpv6Enabled)
            .requestOnly("Internal", Form.SWITCH, NetworkSpec.Builder::setInternal)
            .requestOnly("Attachable", Form.SWITCH, NetworkSpec.Builder::setAttachable)
            .requestOnly("Ingress", Form.SWITCH, NetworkSpec.Builder::setIngress)
            .unsupported("ConfigOnly")
            .unsupported("ConfigFrom");

    private NetworkTree() {}

    public static Tree of(Network network) {
        return new Tree()
                .put("Name", network.getSpec().getAnnotations().getName())
                .put("Id", network.getId())
                .put("Created", Tree.time(network.getMeta().getCreatedAt()))
                .put("Scope", scope(network))
                .put("Driver", driver(network))
                .put("EnableIPv4", true)
                .put("EnableIPv6", network.getSpec().getIpv6Enabled())
                .put("IPAM", ipam(network))
                .put("Internal", network.getSpec().getInternal())
                .put("Attachable", network.getSpec().getAttachable())
                .put("Ingress", network.getSpec().getIngress())
                .put("ConfigFrom", new Tree().put("Network", "").build())
                .put("ConfigOnly", false)
                .put("Containers", Map.of())
                .put("Options", Tree.sorted(options(network)))
                .put("Labels", Tree.sorted(network.getSpec().getAnnotations().getLabelsMap()));
    }

    /**
     * Converts the network of a task's attachment. Docker uses SwarmKit's network format here, not the format of
     * {@code GET /networks}.
     */
    static Map<String, Object> inTask(Network network) {
        // Tree.has omits a field if the condition is false, and Tree.some omits a field that is empty.
        return Tree.object(network.getId(), network.getMeta())
                .put("Spec", swarmKitSpec(network.getSpec()))
                .put("DriverState", Form.DRIVER.write().apply(network.getDriverState()))
                .has(network.hasIpam(), "IPAMOptions", network.getIpam(), NetworkTree::swarmKitIpam)
                .build();
    }

    private static Map<String, Object> swarmKitSpec(NetworkSpec spec) {
        return new Tree()
                .put("Name", spec.getAnnotations().getName())
                .put("Labels", Tree.sorted(spec.getAnnotations().getLabelsMap()))
                .has(spec.hasDriverConfig(), "DriverConfiguration", spec.getDriverConfig(), Form.DRIVER.write())
                .some("IPv6Enabled", spec.getIpv6Enabled())
                .some("Internal", spec.getInternal())
                .some("Attachable", spec.getAttachable())
                .some("Ingress", spec.getIngress())
                .has(spec.hasIpam(), "IPAMOptions", spec.getIpam(), NetworkTree::swarmKitIpam)
                // Docker reports this scope for every network of a task, also for bridges.
                .put("Scope", "swarm")
                .build();
    }

    private static Map<String, Object> swarmKitIpam(IPAMOptions ipam) {
        String name = ipam.getDriver().getName();
        Tree driver = new Tree()
                .put("Name", name.isEmpty() ? DEFAULT_IPAM_DRIVER : name)
                .some("Options", Tree.sorted(ipam.getDriver().getOptionsMap()));
        return new Tree()
                .put("Driver", driver.build())
                .some("Configs", Tree.list(ipam.getConfigsList(), config -> new Tree()
                        .some("Subnet", config.getSubnet())
                        .some("Range", config.getRange())
                        .some("Gateway", config.getGateway())
                        .build()))
                .build();
    }

    /** Parses a network create request. */
    public static NetworkSpec spec(JsonValue json) {
        json.get("EnableIPv4").filter(on -> !on.flag()).ifPresent(off -> {
            throw SkepException.user(ErrorCodes.NOT_SUPPORTED, "a network without IPv4 is not supported yet", "");
        });
        NetworkSpec.Builder spec = CREATE_REQUEST.read(json).toBuilder();
        json.get("IPAM")
                .map(NetworkTree::ipam)
                .filter(ipam -> !ipam.equals(IPAMOptions.getDefaultInstance()))
                .ifPresent(spec::setIpam);
        return spec.build();
    }

    private static IPAMOptions ipam(JsonValue json) {
        IPAMOptions.Builder ipam = IPAMOptions.newBuilder();
        json.get("Driver")
                .map(JsonValue::text)
                .filter(name -> !name.isEmpty() && !name.equals(DEFAULT_IPAM_DRIVER))
                .ifPresent(name -> ipam.getDriverBuilder().setName(name));
        json.get("Options")
                .map(JsonValue::labels)
                .filter(options -> !options.isEmpty())
                .ifPresent(options -> ipam.getDriverBuilder().putAllOptions(options));
        json.get("Config").map(SUBNET.form().list().read()).ifPresent(ipam::addAllConfigs);
        return ipam.build();
    }

    /** Returns "swarm" for a network that spans all hosts, and "local" if each host has a separate instance. */
    public static String scope(Network network) {
        return network.getSpansSwarm() ? "swarm" : "local";
    }

    /** Returns whether the network is predefined, such as {@code bridge} or {@code host}. */
    public static boolean builtin(Network network) {
        return network.getSpec().getAnnotations().containsLabels(PredefinedNetworks.LABEL);
    }

    public static String driver(Network network) {
        String allocatedDriver = network.getDriverState().getName();
        return allocatedDriver.isEmpty() ? network.getSpec().getDriverConfig().getName() : allocatedDriver;
    }

    private static Map<String, String> options(Network network) {
        return network.hasDriverState() && network.getDriverState().getOptionsCount() > 0
                ? network.getDriverState().getOptionsMap()
                : network.getSpec().getDriverConfig().getOptionsMap();
    }

    private static Map<String, Object> ipam(Network network) {
        var ipam = network.hasIpam() ? network.getIpam() : network.getSpec().getIpam();
        String driver = ipam.getDriver().getName();
        return new Tree()
                .put("Driver", driver.isEmpty() ? DEFAULT_IPAM_DRIVER : driver)
                .put("Options", Tree.sorted(ipam.getDriver().getOptionsMap()))
                .put("Config", SUBNET.form().list().write().apply(ipam.getConfigsList()))
                .build();
    }
}
