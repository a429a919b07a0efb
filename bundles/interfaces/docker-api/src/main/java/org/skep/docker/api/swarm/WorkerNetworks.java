package org.skep.docker.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.Timestamps;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Times;

/**
 * Lists swarm networks on a worker. A worker has no swarm state, so the worker's attached networks are derived from the
 * local engine's networks.
 */
record WorkerNetworks(LocalEngineClient engine) {

    /** Only overlay networks have this label. */
    private static final String OVERLAY_LABEL = "org.skep.vni";

    /** The engine's name for the ingress network. */
    private static final String INGRESS_NAME = "0-ingress";

    List<Network> all() {
        return engineNetworks().stream().map(WorkerNetworks::network).toList();
    }

    private List<Map<String, Object>> engineNetworks() {
        return engine.getList(
                "/networks?filters=" + Filters.encode(Map.of("label", List.of(NetworkEndpoints.SWARM_ID_LABEL))));
    }

    /** Returns a network's details, including this node's containers. */
    Optional<Map<String, Object>> inspect(String reference) {
        for (Map<String, Object> engineNetwork : engineNetworks()) {
            Network network = network(engineNetwork);
            if (NetworkEndpoints.matchesId(reference, network.getId())
                    || network.getSpec().getAnnotations().getName().equals(reference)) {
                Object containers =
                        engine.getObject("/networks/" + engineNetwork.get("Id")).get("Containers");
                return Optional.of(NetworkTree.of(network)
                        .put("Containers", containers == null ? Map.of() : containers)
                        .build());
            }
        }
        return Optional.empty();
    }

    private static Network network(Map<String, Object> engineNetwork) {
        JsonValue json = JsonValue.of(engineNetwork);
        NetworkSpec.Builder spec = NetworkTree.spec(json).toBuilder();
        Map<String, String> labels = spec.getAnnotations().getLabelsMap();
        boolean isOverlay = labels.containsKey(OVERLAY_LABEL);
        boolean isIngress = spec.getAnnotations().getName().equals(INGRESS_NAME);
        if (isOverlay) {
            spec.setDriverConfig(Driver.newBuilder().setName("overlay")).setIngress(isIngress);
        }
        spec.getAnnotationsBuilder()
                .setName(isIngress ? "ingress" : spec.getAnnotations().getName())
                .removeLabels(NetworkEndpoints.SWARM_ID_LABEL)
                .removeLabels(OVERLAY_LABEL);
        Network.Builder network = Network.newBuilder();
        json.get("Created")
                .map(JsonValue::text)
                .flatMap(Timestamps::parse)
                .ifPresent(created -> network.getMetaBuilder().setCreatedAt(Times.timestamp(created)));
        return network.setId(labels.getOrDefault(NetworkEndpoints.SWARM_ID_LABEL, ""))
                .setSpansSwarm(isOverlay)
                .setSpec(spec)
                .build();
    }
}
