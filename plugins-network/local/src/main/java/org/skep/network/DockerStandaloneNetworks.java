package org.skep.network;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Network;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.StandaloneNetworks;
import org.skep.api.node.Departure;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.NodeRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps networks in the Docker Engine until the swarm removes them, or until this node leaves the swarm. */
@Component
public final class DockerStandaloneNetworks implements StandaloneNetworks, Departure {

    private static final Logger LOG = LoggerFactory.getLogger(DockerStandaloneNetworks.class);

    private final DockerClient engine;
    private final DockerNetworks networks;
    private final boolean enabled;

    @Activate
    public DockerStandaloneNetworks(
            @Reference DockerClient engine, @Reference DockerNetworks networks, @Reference NodeRuntime runtime) {
        this.engine = engine;
        this.networks = networks;
        enabled = runtime.name().equals("docker");
    }

    @Override
    public void create(NetworkDescription network, String driver) throws InterruptedException {
        if (enabled) {
            Map<String, String> labels = new HashMap<>(network.labels());
            labels.put(DockerNetworks.STANDALONE_LABEL, "true");
            networks.ensure(
                    new NetworkDescription(
                            network.id(),
                            network.name(),
                            network.options(),
                            labels,
                            network.subnets(),
                            network.internal(),
                            network.ipv6()),
                    driver);
        }
    }

    @Override
    public Set<String> ids() {
        return find(DockerNetworks.STANDALONE_LABEL)
                .map(found -> found.getLabels().get(DockerNetworks.NETWORK_LABEL))
                .collect(Collectors.toSet());
    }

    @Override
    public List<String> containers(String id) {
        return find(DockerNetworks.NETWORK_LABEL + "=" + id)
                .flatMap(found -> engine.listContainersCmd().withNetworkFilter(List.of(found.getId())).exec().stream())
                .filter(container -> !container.getLabels().containsKey(ContainerLabels.TASK))
                .map(container -> container.getNames()[0].substring(1))
                .toList();
    }

    @Override
    public boolean remove(String id) {
        return find(DockerNetworks.NETWORK_LABEL + "=" + id).allMatch(found -> networks.remove(found.getId()));
    }

    @Override
    public void depart() {
        // The tasks may stop after this call.
        networks.stopKeeping();
        try {
            ids().forEach(this::remove);
        } catch (RuntimeException e) {
            LOG.warn("Cannot remove the swarm's networks from the engine: {}", e.getMessage());
        }
    }

    private Stream<Network> find(String label) {
        return enabled ? networks.owned(label).stream() : Stream.empty();
    }
}
