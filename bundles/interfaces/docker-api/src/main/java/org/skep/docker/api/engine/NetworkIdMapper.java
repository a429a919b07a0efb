package org.skep.docker.api.engine;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.swarm.NetworkEndpoints;
import org.skep.protocol.AssignedNetworks;
import org.skep.protocol.Names;

/**
 * Translates between the ID of a swarm network and the ID of the engine network that implements it on this node.
 * Clients compare IDs and expect one ID per network, as in swarm mode.
 *
 * @param swarmIds swarm network IDs by engine network ID
 * @param nameServers the address of this host's DNS server on each overlay network, keyed by both the name and the ID
 *     of the engine network
 * @param ingressName the name of the ingress network in the swarm
 */
record NetworkIdMapper(Map<String, String> swarmIds, Map<String, String> nameServers, String ingressName) {

    /** The engine's name for the ingress network. */
    private static final String ENGINE_INGRESS = "0-ingress";

    private static final Pattern FILTERS = Pattern.compile("(?<=\\bfilters=)[^&]+");
    private static final Pattern NETWORK_FILTER = Pattern.compile("(?<=\"network\")\\s*:[^\\]}]*");

    /** Only the overlay driver sets this label. */
    private static final String OVERLAY_LABEL = "org.skep.vni";

    /** The requests that need ID translation. Their responses are small enough to buffer and rewrite. */
    private static final Pattern AFFECTED_REQUESTS =
            Pattern.compile("GET /containers/(.+/)?json|POST /containers/create|[A-Z]+ /networks/.+");

    /** Returns the mapping for a request. It is empty if the request does not refer to networks. */
    static NetworkIdMapper of(EngineRequest request, LocalEngineClient engine, Optional<AssignedNetworks> assigned) {
        String ingressName = ENGINE_INGRESS;
        Map<String, String> swarmIds = new HashMap<>();
        Map<String, String> nameServers = new HashMap<>();
        if (AFFECTED_REQUESTS.matcher(request.toString()).matches()) {
            String filter = Filters.encode(Map.of("label", List.of(NetworkEndpoints.SWARM_ID_LABEL)));
            for (Map<String, Object> network : engine.getList("/networks?filters=" + filter)) {
                if (network.get("Labels") instanceof Map<?, ?> labels) {
                    swarmIds.put(
                            String.valueOf(network.get("Id")),
                            String.valueOf(labels.get(NetworkEndpoints.SWARM_ID_LABEL)));
                    if (ENGINE_INGRESS.equals(network.get("Name"))) {
                        ingressName = assigned.flatMap(
                                        all -> all.network(String.valueOf(labels.get(NetworkEndpoints.SWARM_ID_LABEL))))
                                .map(Names::of)
                                .orElse("ingress");
                    }
                    if (labels.containsKey(OVERLAY_LABEL)) {
                        gateway(network).ifPresent(address -> {
                            nameServers.put(String.valueOf(network.get("Id")), address);
                            nameServers.put(String.valueOf(network.get("Name")), address);
                        });
                    }
                }
            }
        }
        return new NetworkIdMapper(swarmIds, nameServers, ingressName);
    }

    private static Optional<String> gateway(Map<String, Object> network) {
        if (network.get("IPAM") instanceof Map<?, ?> ipam && ipam.get("Config") instanceof List<?> pools) {
            for (Object entry : pools) {
                if (entry instanceof Map<?, ?> pool
                        && pool.get("Gateway") instanceof String address
                        && !address.contains(":")) {
                    return Optional.of(address);
                }
            }
        }
        return Optional.empty();
    }

    boolean isEmpty() {
        return swarmIds.isEmpty();
    }

    /** Returns the engine's ID if the reference is the ID of a swarm network, and otherwise the reference itself. */
    String toEngineId(String reference) {
        return swarmIds.entrySet().stream()
                .filter(id -> NetworkEndpoints.matchesId(reference, id.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(reference);
    }

    /**
     * Replaces all swarm network IDs in a request target with engine network IDs.
     *
     * @param target path and query
     */
    String toEngineIds(String target) {
        String text = target;
        for (Map.Entry<String, String> id : swarmIds.entrySet()) {
            text = text.replace(id.getValue(), id.getKey());
        }
        return text;
    }

    /** Replaces the name of the ingress network in a filter for containers. */
    String toEngineQuery(String query) {
        if (ingressName.equals(ENGINE_INGRESS) || !query.contains(ingressName)) {
            return query;
        }
        return FILTERS.matcher(query)
                .replaceAll(filters -> URLEncoder.encode(
                        toEngineFilters(URLDecoder.decode(filters.group(), StandardCharsets.UTF_8)),
                        StandardCharsets.UTF_8));
    }

    private String toEngineFilters(String json) {
        return NETWORK_FILTER
                .matcher(json)
                .replaceAll(names -> Matcher.quoteReplacement(
                        names.group().replace('"' + ingressName + '"', '"' + ENGINE_INGRESS + '"')));
    }

    byte[] toSwarmIds(byte[] json) {
        String text = new String(json, StandardCharsets.UTF_8);
        for (Map.Entry<String, String> id : swarmIds.entrySet()) {
            text = text.replace(id.getKey(), id.getValue());
        }
        for (String use : List.of("\"%s\":{", "\"NetworkMode\":\"%s\"")) {
            text = text.replace(use.formatted(ENGINE_INGRESS), use.formatted(ingressName));
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
