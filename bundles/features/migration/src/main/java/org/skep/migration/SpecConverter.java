package org.skep.migration;

import static org.skep.migration.EngineJson.child;
import static org.skep.migration.EngineJson.list;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.api.network.Cidr;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkTree;
import org.skep.docker.json.ServiceTree;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.ServiceSpec;

/**
 * Converts swarm mode's services and networks to Skep's specifications.
 *
 * @param nodes the Skep nodes by node ID in swarm mode
 */
record SpecConverter(SwarmModeState source, Map<String, Node> nodes, Findings findings) {

    ServiceSpec convert(SwarmModeService service) {
        Map<String, Object> json = service.specWithNetworks(source::networkName);
        // The ports that swarm mode assigned are only in the endpoint.
        List<JsonValue> ports = list(service.json(), "Endpoint.Ports");
        if (!ports.isEmpty()) {
            child(json, "EndpointSpec")
                    .put("Ports", ports.stream().map(JsonValue::value).toList());
        }
        ServiceSpec.Builder spec = ServiceTree.spec(JsonValue.of(json)).toBuilder();
        ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
        container.getSecretsBuilderList().forEach(secret -> secret.clearSecretId());
        container.getConfigsBuilderList().forEach(config -> config.clearConfigId());
        // Swarm mode does not report whether a service has a registry login, so every service may use Skep's login.
        container.getPullOptionsBuilder().setRegistry(RegistryLogins.registryOf(container.getImage()));
        List<String> constraints = List.copyOf(spec.getTask().getPlacement().getConstraintsList());
        for (int i = 0; i < constraints.size(); i++) {
            spec.getTaskBuilder().getPlacementBuilder().setConstraints(i, withSkepNodeId(service, constraints.get(i)));
        }
        return spec.build();
    }

    private String withSkepNodeId(SwarmModeService service, String constraint) {
        for (Map.Entry<String, Node> node : nodes.entrySet()) {
            if (constraint.strip().toLowerCase(Locale.ROOT).startsWith("node.id")
                    && constraint.contains(node.getKey())) {
                String changed =
                        constraint.replace(node.getKey(), node.getValue().getId());
                findings.warn("service " + service.name() + ": the constraint " + constraint + " becomes " + changed
                        + "; change it in your Compose file too");
                return changed;
            }
        }
        return constraint;
    }

    /** @param taken the ranges that Skep's networks and the hosts' routes use */
    NetworkSpec convert(JsonValue network, List<Cidr> taken) {
        NetworkSpec spec = NetworkTree.spec(JsonValue.of(SwarmModeState.createRequest(network)));
        for (Cidr subnet : SwarmModeState.subnets(network)) {
            if (taken.stream().anyMatch(subnet::overlaps)) {
                findings.warn("network " + spec.getAnnotations().getName() + " gets a new subnet, because " + subnet
                        + " overlaps a route of a host or a network of Skep");
                return spec.toBuilder().clearIpam().build();
            }
        }
        return spec;
    }
}
