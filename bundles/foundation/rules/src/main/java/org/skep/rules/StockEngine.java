package org.skep.rules;

import java.util.Optional;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;

/** Describes the limitations of a node that joined the swarm with Docker Engine (dockerd) instead of skepd. */
public final class StockEngine {

    private StockEngine() {}

    /**
     * Whether the node runs dockerd. Every version of skepd reports the node's networking or runtime; dockerd reports
     * neither.
     */
    public static boolean runsOn(Node node) {
        NodeDescription description = node.getDescription();
        return !description.getEngine().getEngineVersion().isEmpty()
                && !description.hasNetworking()
                && description.getEngine().getPluginsList().stream()
                        .noneMatch(plugin -> plugin.getType().equals("Runtime"));
    }

    /**
     * Names a feature of the task that dockerd does not support in a Skep swarm. A task with an overlay network or an
     * ingress port crashes dockerd.
     */
    public static Optional<String> unsupportedFeature(Task task) {
        ContainerSpec container = task.getSpec().getContainer();
        for (PortConfig port : task.getEndpoint().getPortsList()) {
            if (port.getPublishMode() == PortConfig.PublishMode.INGRESS) {
                return Optional.of("ingress ports");
            }
            if (!port.getHostIp().isEmpty()) {
                return Optional.of("ports at one host address");
            }
        }
        if (task.getNetworksCount() > 0) {
            return Optional.of("networks");
        }
        if (container.getSecretsCount() + container.getConfigsCount() > 0) {
            return Optional.of("secrets or configs");
        }
        return container.hasHost() ? Optional.of("host access") : Optional.empty();
    }
}
