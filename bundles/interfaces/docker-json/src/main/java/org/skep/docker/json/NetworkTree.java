package org.skep.docker.json;

import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMConfig.AddressFamily;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Times;

/** Converts networks to and from Docker API JSON. */
public final class NetworkTree {

    private static final String DEFAULT_IPAM_DRIVER = "default";

    private static final Shape<IPAMConfig, IPAMConfig.Builder> SUBNET = Shape.of(
                    IPAMConfig::newBuilder, IPAMConfig.Builder::build)
            .putIfNotEmpty(
                    "Subnet",
                    Form.TEXT,
                    IPAMConfig::getSubnet,
                    (config, subnet) -> config.setSubnet(subnet)
                            .setFamily(subnet.contains(":") ? AddressFamily.IPV6 : AddressFamily.IPV4))
            .putIfNotEmpty("IPRange", Form.TEXT, IPAMConfig::getRange, IPAMConfig.Builder::setRange)
            .putIfNotEmpty("Gateway", Form.TEXT, IPAMConfig::getGateway, IPAMConfig.Builder::setGateway)
            .putIfNotEmpty(
                    "AuxiliaryAddresses", Form.LABELS, IPAMConfig::getReservedMap, IPAMConfig.Builder::putAllReserved);
    private static final Shape<NetworkSpec, NetworkSpec.Builder> CREATE_REQUEST = Shape.of(
                    NetworkSpec::newBuilder, NetworkSpec.Builder::build)
            .withAnnotations(NetworkSpec::getAnnotations, NetworkSpec.Builder::getAnnotationsBuilder)
            .requestOnly(
                    "Driver",
                    Form.TEXT,
                    (spec, name) -> spec.getDriverConfigBuilder().setName(name))
            .requestOnly(
                    "Options",
                    Form.LABELS,
                    (spec, options) -> spec.getDriverConfigBuilder().putAllOptions(options))
            .requestOnly("EnableIPv6", Form.SWITCH, NetworkSpec.Builder::setIpv6Enabled)
            .requestOnly("Internal", Form.SWITCH, NetworkSpec.Builder::setInternal)
            .requestOnly("Attachable", Form.SWITCH, NetworkSpec.Builder::setAttachable)
            .requestOnly("Ingress", Form.SWITCH, NetworkSpec.Builder::setIngress);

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
                .put(
                        "ConfigFrom",
                        new Tree()
                                .put("Network", network.getSpec().getNetwork())
                                .build())
                .put("ConfigOnly", isConfigOnly(network))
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
                .has(spec.hasNetwork(), "ConfigFrom", spec.getNetwork(), name -> Map.of("Network", name))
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
                .some(
                        "Configs",
                        Tree.list(
                                ipam.getConfigsList(),
                                config -> new Tree()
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
        json.get("ConfigOnly").filter(JsonValue::flag).ifPresent(on -> {
            throw SkepException.user(
                    ErrorCodes.NOT_SUPPORTED,
                    "ConfigOnly is not supported for a network of the swarm",
                    "omit the scope and the driver");
        });
        return read(json);
    }

    /** Adds the addresses of a network that does not span hosts, which only this host's engine has. */
    public static Map<String, Object> withEngineFields(Map<String, Object> network, JsonValue engineNetwork) {
        Map<String, String> labels =
                engineNetwork.get("Labels").map(JsonValue::labels).orElse(Map.of());
        Map<String, Object> merged = new LinkedHashMap<>(network);
        if (network.get("Id").equals(labels.get("org.skep.network"))) {
            for (String field : List.of("EnableIPv6", "IPAM", "Options", "Containers")) {
                engineNetwork.get(field).ifPresent(json -> merged.put(field, json.value()));
            }
        }
        return merged;
    }

    /** Parses a network in a response of the engine. */
    public static Network ofEngine(JsonValue json) {
        Network.Builder network =
                Network.newBuilder().setId(json.get("Id").orElseThrow().text()).setSpec(read(json));
        json.get("Created")
                .map(created -> OffsetDateTime.parse(created.text()).toInstant())
                .ifPresent(created -> network.getMetaBuilder().setCreatedAt(Times.timestamp(created)));
        return network.build();
    }

    /** Returns the request that creates a configuration network in the engine. */
    public static Map<String, Object> configRequest(NetworkSpec spec) {
        Map<String, Object> request =
                new HashMap<>(of(Network.newBuilder().setSpec(spec).build()).build());
        request.keySet().retainAll(Set.of("Name", "Labels", "Options", "IPAM", "EnableIPv6"));
        request.put("ConfigOnly", true);
        request.put("CheckDuplicate", true);
        return request;
    }

    public static boolean isConfigOnly(Network network) {
        return driver(network).equals("null") && !builtin(network);
    }

    private static NetworkSpec read(JsonValue json) {
        NetworkSpec.Builder spec = CREATE_REQUEST.read(json).toBuilder();
        json.get("IPAM")
                .map(NetworkTree::ipam)
                .filter(ipam -> !ipam.equals(IPAMOptions.getDefaultInstance()))
                .ifPresent(spec::setIpam);
        json.at("ConfigFrom.Network")
                .map(JsonValue::text)
                .filter(name -> !name.isEmpty())
                .ifPresent(spec::setNetwork);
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

    /** As in Docker, the scope says whether the swarm manages the network, and not whether traffic spans hosts. */
    public static String scope(Network network) {
        return builtin(network) || isConfigOnly(network) ? "local" : "swarm";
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
