package org.skep.api.runtime;

import java.util.List;
import java.util.Map;

/**
 * The description of a task that a runtime driver receives. All references and templates are already resolved.
 *
 * @param name {@code SERVICE.SLOT.ID}
 * @param labels the labels for each resource that the runtime creates, so that other tools can find those resources
 * @param networks the networks to attach to; empty for the runtime's default network
 */
public record TaskDescription(
        String id,
        String name,
        String serviceId,
        String serviceName,
        String nodeId,
        ContainerConfig container,
        ResourceLimits limits,
        List<PublishedPort> ports,
        List<NetworkConnection> networks,
        Map<String, String> labels) {
    public TaskDescription {
        ports = List.copyOf(ports);
        networks = List.copyOf(networks);
        labels = Map.copyOf(labels);
    }
}
