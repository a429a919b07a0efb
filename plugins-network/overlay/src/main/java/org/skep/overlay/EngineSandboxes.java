package org.skep.overlay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
record EngineSandboxes(DockerClient engine, DockerHttpClient transport) implements Sandboxes {

    private static final ObjectMapper JSON = new ObjectMapper();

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
        return EngineBridges.callEngine("", () -> inspect(container))
                .filter(found -> found.at("/State/Running").asBoolean())
                .map(EngineSandboxes::sandbox);
    }

    /** Avoids the library's model, whose first use delays a node's first task. */
    private Optional<JsonNode> inspect(String container) {
        Request request = Request.builder()
                .method(Request.Method.GET)
                .path("/containers/" + container + "/json")
                .build();
        try (Response response = transport.execute(request)) {
            String body = new String(response.getBody().readAllBytes(), StandardCharsets.UTF_8);
            return switch (response.getStatusCode()) {
                case 200 -> Optional.of(JSON.readTree(body));
                case 404 -> Optional.empty();
                default -> throw new DockerException(body, response.getStatusCode());
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
