package org.skep.network;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkOptions;

/**
 * A network of the engine that only holds settings. The settings are copied, because the engine allows no labels on a
 * network with {@code ConfigFrom}, and Skep identifies its networks by labels.
 */
record ConfigOnlyNetwork(Network config) {

    private static final String CONFIG_LABEL = "org.skep.config";
    private static final String TEMPORARY_PREFIX = "skep-config-";

    static boolean isTemporary(Network network) {
        return network.getName().matches(TEMPORARY_PREFIX + "[0-9a-f]{64}");
    }

    /** Whether the host has another configuration than the one that the engine's network was copied from. */
    static boolean wasReplaced(DockerClient engine, NetworkDescription network, Network copy) {
        return Optional.ofNullable(network.options().get(NetworkOptions.CONFIG_FROM))
                .flatMap(name -> find(engine, name))
                .filter(config -> !config.getId().equals(copy.getLabels().get(CONFIG_LABEL)))
                .isPresent();
    }

    private static Optional<Network> find(DockerClient engine, String name) {
        return engine.listNetworksCmd().exec().stream()
                .filter(found -> found.getName().equals(name)
                        && Boolean.TRUE.equals(found.getRawValues().get("ConfigOnly")))
                .findFirst();
    }

    static ConfigOnlyNetwork read(DockerClient engine, String name) {
        return find(engine, name)
                .map(ConfigOnlyNetwork::new)
                .orElseThrow(() -> SkepException.state(
                        "NETWORK_CONFIG_MISSING",
                        "this host has no configuration network " + name,
                        "create it on the host with \"network create --config-only\""));
    }

    /**
     * Reads the subnets from a temporary network that uses this configuration, because Engine 29 reports no subnets for
     * the configuration itself.
     */
    private Object readIpam(DockerClient engine, DockerHttpClient transport, String driver) {
        String name = TEMPORARY_PREFIX + config.getId();
        // An interrupted call may have left the network.
        removeIfPresent(engine, name);
        try {
            create(
                    transport,
                    Map.of("Name", name, "Driver", driver, "ConfigFrom", Map.of("Network", config.getName())));
            return engine.inspectNetworkCmd()
                    .withNetworkId(name)
                    .exec()
                    .getRawValues()
                    .get("IPAM");
        } finally {
            boolean interrupted = Thread.interrupted();
            try {
                removeIfPresent(engine, name);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static void removeIfPresent(DockerClient engine, String name) {
        engine.listNetworksCmd()
                .withNameFilter(name)
                .exec()
                .forEach(found -> engine.removeNetworkCmd(found.getId()).exec());
    }

    /** The client library lacks the field {@code ConfigFrom}. */
    private static void create(DockerHttpClient transport, Map<String, Object> network) {
        Request.Builder request = Request.builder()
                .method(Request.Method.POST)
                .path("/networks/create")
                .putHeader("Content-Type", "application/json");
        try (Response response = transport.execute(
                request.bodyBytes(new ObjectMapper().writeValueAsBytes(network)).build())) {
            String body = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
            if (response.getStatusCode() != 201) {
                throw new DockerException(body, response.getStatusCode());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CreateNetworkCmd applyTo(CreateNetworkCmd command, DockerClient engine, DockerHttpClient transport) {
        if (Boolean.FALSE.equals(config.getRawValues().get("EnableIPv4"))) {
            throw SkepException.state(
                    "NETWORK_REFUSED",
                    "configuration network " + config.getName() + " has --ipv4=false, but tasks require IPv4",
                    "remove that network, and create it with an IPv4 subnet");
        }
        if (!(readIpam(engine, transport, command.getDriver()) instanceof Map<?, ?> json
                && json.get("Config") instanceof List<?> pools
                && !pools.isEmpty())) {
            throw SkepException.state(
                    "NETWORK_REFUSED",
                    "the Docker Engine reports no subnet for configuration network " + config.getName(),
                    "remove that network, and create it with --subnet");
        }
        Network.Ipam ipam = config.getIpam()
                .withConfig(pools.stream()
                        .<Network.Ipam.Config>map(pool -> new Pool((Map<?, ?>) pool))
                        .toList());
        Map<String, String> labels = new HashMap<>(command.getLabels());
        labels.put(CONFIG_LABEL, config.getId());
        return command.withLabels(labels)
                .withOptions(config.getOptions())
                .withEnableIpv6(config.getEnableIPv6())
                .withIpam(ipam);
    }

    /** The client library lacks the field for reserved addresses. */
    public static final class Pool extends Network.Ipam.Config {
        private final Object auxiliaryAddresses;

        Pool(Map<?, ?> json) {
            withSubnet((String) json.get("Subnet"))
                    .withIpRange((String) json.get("IPRange"))
                    .withGateway((String) json.get("Gateway"));
            auxiliaryAddresses = RouterAddresses.read().addTo(json);
        }

        public Object getAuxiliaryAddresses() {
            return auxiliaryAddresses;
        }
    }
}
