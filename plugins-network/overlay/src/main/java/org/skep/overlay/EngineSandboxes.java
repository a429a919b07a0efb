package org.skep.overlay;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.Cidr;
import org.skep.api.runtime.ContainerLabels;
import org.skep.overlay.host.Sandboxes;

/** Inspects the network namespaces of containers through the Docker Engine's API. */
record EngineSandboxes(DockerClient engine) implements Sandboxes {

    @Override
    public List<String> tasksOn(String network) {
        return EngineBridges.callEngine("", () -> engine.listContainersCmd()
                        .withLabelFilter(List.of(ContainerLabels.TASK))
                        .exec())
                .stream()
                .filter(container ->
                        container.getNetworkSettings().getNetworks().containsKey(network))
                .map(Container::getId)
                .toList();
    }

    @Override
    public Optional<Sandbox> sandbox(String container) {
        return EngineBridges.callEngine("", () -> {
            try {
                return Optional.of(engine.inspectContainerCmd(container).exec())
                        .filter(found -> Boolean.TRUE.equals(found.getState().getRunning()))
                        .map(EngineSandboxes::sandbox);
            } catch (NotFoundException e) {
                return Optional.empty();
            }
        });
    }

    private static Sandbox sandbox(InspectContainerResponse container) {
        Map<String, Endpoint> endpoints = new HashMap<>();
        Set<String> gateways = new HashSet<>();
        container.getNetworkSettings().getNetworks().forEach((name, network) -> {
            gateways.add(String.valueOf(network.getGateway()));
            Cidr.parseIpv4(String.valueOf(network.getIpAddress()))
                    .ifPresent(address ->
                            endpoints.put(name, new Endpoint(address, String.valueOf(network.getMacAddress()))));
        });
        // Other container runtimes, such as gVisor, may have their own network stack.
        boolean usesKernelNetworkStack =
                String.valueOf(container.getHostConfig().getRuntime()).matches(".*(runc|crun|nvidia).*");
        Optional<Path> namespace = Optional.ofNullable(
                        container.getNetworkSettings().getSandboxKey())
                .filter(key -> usesKernelNetworkStack && !key.isEmpty())
                .map(Path::of);
        return new Sandbox(container.getName().substring(1), namespace, endpoints, gateways);
    }
}
