package org.skep.overlay;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.exception.NotFoundException;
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
record EngineSandboxes(EngineJson engine) implements Sandboxes {

    @Override
    public List<String> tasksOn(String network) {
        return EngineBridges.callEngine("", () -> engine.get("/containers/json"))
                .valueStream()
                .filter(container -> container.path("Labels").has(ContainerLabels.TASK)
                        && container.at("/NetworkSettings/Networks").has(network))
                .map(container -> container.path("Id").asText())
                .toList();
    }

    @Override
    public Optional<Sandbox> sandbox(String container) {
        return EngineBridges.callEngine("", () -> inspect(container))
                .filter(found -> found.at("/State/Running").asBoolean())
                .map(EngineSandboxes::sandbox);
    }

    private Optional<JsonNode> inspect(String container) {
        try {
            return Optional.of(engine.get("/containers/" + container + "/json"));
        } catch (NotFoundException e) {
            return Optional.empty();
        }
    }

    private static Sandbox sandbox(JsonNode container) {
        Map<String, Endpoint> endpoints = new HashMap<>();
        Set<String> gateways = new HashSet<>();
        container.at("/NetworkSettings/Networks").forEachEntry((name, network) -> {
            gateways.add(network.path("Gateway").asText());
            Cidr.parseIpv4(network.path("IPAddress").asText())
                    .ifPresent(address -> endpoints.put(
                            name,
                            new Endpoint(address, network.path("MacAddress").asText())));
        });
        // Other container runtimes, such as gVisor, may have their own network stack.
        boolean usesKernelNetworkStack =
                container.at("/HostConfig/Runtime").asText().matches(".*(runc|crun|nvidia).*");
        Optional<Path> namespace = Optional.of(
                        container.at("/NetworkSettings/SandboxKey").asText(""))
                .filter(key -> usesKernelNetworkStack && !key.isEmpty())
                .map(Path::of);
        return new Sandbox(container.path("Name").asText().substring(1), namespace, endpoints, gateways);
    }
}
