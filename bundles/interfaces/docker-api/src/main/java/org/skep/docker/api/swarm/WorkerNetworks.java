package org.skep.docker.api.swarm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkMembers;
import org.skep.docker.json.NetworkTree;
import org.skep.protocol.AssignedNetworks;
import org.skep.protocol.Driver;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.network.HostPeer;

/**
 * Lists the swarm's networks that exist in a worker's engine.
 *
 * @param assigned empty outside a swarm
 */
record WorkerNetworks(LocalEngineClient engine, Optional<AssignedNetworks> assigned) {

    /** Only overlay networks have this label. */
    private static final String OVERLAY_LABEL = "org.skep.vni";

    /** The engine's name for the ingress network. */
    private static final String INGRESS_NAME = "0-ingress";

    List<Network> all() {
        return engineNetworks().stream().map(this::network).toList();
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
                List<Node> nodes = assigned.stream()
                        .flatMap(all -> all.peers().stream())
                        .map(WorkerNetworks::node)
                        .toList();
                return Optional.of(new NetworkMembers(network, nodes, List.of())
                        .seenFrom(assigned.map(AssignedNetworks::nodeId).orElse(""))
                        .put("Containers", containers == null ? Map.of() : containers)
                        .build());
            }
        }
        return Optional.empty();
    }

    private static Node node(HostPeer peer) {
        Node.Builder node = Node.newBuilder().setId(peer.getNodeId());
        node.getDescriptionBuilder()
                .setHostname(peer.getHostname())
                .getNetworkingBuilder()
                .setDataAddress(peer.getDataAddress());
        for (Map<String, String> addresses : List.of(peer.getAddressesMap(), peer.getIpv6AddressesMap())) {
            addresses.forEach((id, address) -> node.addAttachmentsBuilder()
                    .addAddresses(address)
                    .getNetworkBuilder()
                    .setId(id));
        }
        return node.build();
    }

    private Network network(Map<String, Object> engineNetwork) {
        Network derived = derive(engineNetwork);
        return assigned.flatMap(all -> all.network(derived.getId())).orElse(derived);
    }

    /** Describes a network that is no longer assigned to this node, or not yet. */
    private static Network derive(Map<String, Object> engineNetwork) {
        Network.Builder network = NetworkTree.ofEngine(JsonValue.of(engineNetwork)).toBuilder();
        NetworkSpec.Builder spec = network.getSpec().toBuilder();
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

        return network.setId(labels.getOrDefault(NetworkEndpoints.SWARM_ID_LABEL, ""))
                .setSpansSwarm(isOverlay)
                .setSpec(spec)
                .build();
    }
}
