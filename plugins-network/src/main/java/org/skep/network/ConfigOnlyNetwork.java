package org.skep.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.model.Network;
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

    CreateNetworkCmd applyTo(CreateNetworkCmd command) {
        Network.Ipam ipam = config.getIpam();
        if (config.getRawValues().get("IPAM") instanceof Map<?, ?> json
                && json.get("Config") instanceof List<?> pools) {
            ipam.withConfig(pools.stream()
                    .<Network.Ipam.Config>map(pool -> new Pool((Map<?, ?>) pool))
                    .toList());
        }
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
            auxiliaryAddresses = json.get("AuxiliaryAddresses");
        }

        public Object getAuxiliaryAddresses() {
            return auxiliaryAddresses;
        }
    }
}
