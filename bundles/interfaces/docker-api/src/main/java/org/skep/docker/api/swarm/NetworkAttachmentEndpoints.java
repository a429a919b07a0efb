package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_NETWORKS;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.network.ContainerNetworks;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.IgnoredFields;
import org.skep.docker.json.Form;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;

/**
 * Handles {@code /networks/.../connect} and {@code disconnect} for this node's containers on swarm networks. The engine
 * cannot do this alone: it would choose an arbitrary address, and the container would be unreachable.
 */
public record NetworkAttachmentEndpoints(NetworkEndpoints networks) {

    public void register(ApiRouter routes) {
        routes.add("POST", "/networks/{}/connect", MANAGE_NETWORKS, this::connect)
                .add("POST", "/networks/{}/disconnect", MANAGE_NETWORKS, this::disconnect);
    }

    private void connect(ApiCall call) throws IOException, InterruptedException {
        Optional<Network> found = networks.find(call.name(), "");
        ContainerNetworks containerNetworks = networks.containerNetworks().get();
        if (found.isEmpty() || containerNetworks == null) {
            networks.engine().proxy(call);
            return;
        }
        Network network = found.get();
        if (network.getSpansSwarm() && !network.getSpec().getAttachable()) {
            throw SkepException.state(
                    ErrorCodes.NOT_ATTACHABLE,
                    "network " + network.getSpec().getAnnotations().getName() + " not manually attachable",
                    "create the network with --attachable to connect standalone containers");
        }
        JsonValue json = call.body();
        // The engine also ignores MacAddress, which clients copy from an inspection.
        IgnoredFields.log(
                "network connect",
                json,
                "EndpointConfig.IPAMConfig.LinkLocalIPs",
                "EndpointConfig.Links",
                "EndpointConfig.DriverOpts",
                "EndpointConfig.GwPriority");
        containerNetworks.connect(
                NetworkDescriptions.of(network),
                NetworkTree.driver(network),
                containerReference(json),
                Stream.of("IPv4Address", "IPv6Address")
                        .flatMap(field -> json.at("EndpointConfig.IPAMConfig." + field).stream())
                        .map(JsonValue::text)
                        .filter(address -> !address.isEmpty())
                        .toList(),
                json.at("EndpointConfig.Aliases").map(Form.TEXTS.read()).orElse(List.of()));
        call.respondEmpty(200);
    }

    private void disconnect(ApiCall call) throws IOException {
        Optional<Network> network = networks.find(call.name(), "");
        ContainerNetworks containerNetworks = networks.containerNetworks().get();
        if (network.isEmpty() || containerNetworks == null) {
            networks.engine().proxy(call);
            return;
        }
        JsonValue json = call.body();
        containerNetworks.disconnect(
                NetworkDescriptions.of(network.get()),
                containerReference(json),
                json.get("Force").map(JsonValue::flag).orElse(false));
        call.respondEmpty(200);
    }

    private static String containerReference(JsonValue json) {
        return json.get("Container")
                .map(JsonValue::text)
                .filter(name -> !name.isEmpty())
                .orElseThrow(() -> SkepException.user(
                        "INVALID_CONTAINER", "Container is missing", "set it to the container's name or ID"));
    }
}
