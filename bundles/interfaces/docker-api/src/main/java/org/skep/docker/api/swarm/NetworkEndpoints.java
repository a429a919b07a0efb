package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_NETWORKS;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.ContainerNetworks;
import org.skep.api.network.HostRoutes;
import org.skep.control.Control;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.ErrorResponse;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.IgnoredFields;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.http.Timestamps;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.NetworkMembers;
import org.skep.docker.json.NetworkTree;
import org.skep.docker.json.Tree;
import org.skep.protocol.AssignedNetworks;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles {@code /networks} for swarm networks and for the local networks of this node's engine.
 *
 * @param containerNetworks supplies null on a node without an engine
 */
public record NetworkEndpoints(
        Control control,
        ManagerRoleGuard managerCheck,
        LocalEngineClient engine,
        Supplier<ContainerNetworks> containerNetworks,
        Supplier<Optional<AssignedNetworks>> assigned,
        ReadHandlers reads) {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkEndpoints.class);

    /** The label on an engine network that implements a swarm network. Its value is the swarm network's ID. */
    public static final String SWARM_ID_LABEL = "org.skep.network";

    /** The length of the short IDs that lists show. */
    private static final int SHORT_ID_LENGTH = 12;

    private static final String SWARM = "swarm";
    private static final String LOCAL = "local";
    private static final String SELF = "self";

    public void register(ApiRouter routes) {
        routes.get("/networks", reads.encoded(this::list))
                .get("/networks/{}", this::inspect)
                .add("POST", "/networks/create", MANAGE_NETWORKS, this::create)
                .add("POST", "/networks/prune", MANAGE_NETWORKS, this::prune)
                .add("DELETE", "/networks/{}", MANAGE_NETWORKS, this::remove);
    }

    /** Returns whether the reference is the ID, or a prefix at least as long as a short ID. */
    public static boolean matchesId(String reference, String id) {
        return id.equals(reference) || reference.length() >= SHORT_ID_LENGTH && id.startsWith(reference);
    }

    private byte[] list(ApiCall call) {
        Filters filters = call.filters("dangling", "driver", "id", "label", "name", "scope", "type");
        boolean isManager = managerCheck.isManager();
        List<Network> swarmNetworks =
                isManager ? control.networks().list() : new WorkerNetworks(engine, assigned.get()).all();
        Set<String> usedIds =
                filters.get("dangling").isEmpty() ? Set.of() : isManager ? usedNetworkIds() : ids(swarmNetworks);
        List<Network> stored = swarmNetworks.stream()
                .filter(network -> !NetworkTree.builtin(network) && matches(filters, network, usedIds))
                .toList();
        List<Map<String, Object>> local = engine
                .getList("/networks?" + call.exchange().rawQuery())
                .stream()
                .filter(network -> !backsSwarmNetwork(network))
                .toList();
        return reads.reserveFor(
                stored,
                () -> ApiCall.toJsonLine(Stream.concat(
                                stored.stream()
                                        .map(network -> NetworkTree.of(network).build()),
                                local.stream())
                        .toList()));
    }

    private static boolean backsSwarmNetwork(Map<String, Object> network) {
        return network.get("Labels") instanceof Map<?, ?> labels && labels.containsKey(SWARM_ID_LABEL);
    }

    private static boolean matches(Filters filters, Network network, Set<String> usedIds) {
        return filters.matchesRegex("id", network.getId())
                && filters.matchesRegex("name", Names.of(network))
                && filters.matchesAny("driver", NetworkTree.driver(network)::equals)
                && filters.matchesKeyword("scope", List.of(SWARM, "global", LOCAL), NetworkTree.scope(network))
                && filters.matchesKeyword("type", List.of("custom", "builtin"), "custom")
                && filters.matchesFlag("dangling", !usedIds.contains(network.getId()))
                && filters.matchesLabels(
                        "label", network.getSpec().getAnnotations().getLabelsMap());
    }

    private Set<String> usedNetworkIds() {
        return control.services().list().stream()
                .flatMap(service -> service.getSpec().getTask().getNetworksList().stream())
                .map(NetworkAttachmentConfig::getTarget)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the IDs of the networks. On a worker, all of them count as used, because a worker only has networks that
     * may be in use.
     */
    private static Set<String> ids(List<Network> networks) {
        return networks.stream().map(Network::getId).collect(Collectors.toSet());
    }

    private void inspect(ApiCall call) throws IOException {
        String scope = call.query("scope").orElse("");
        boolean verbose = call.strictFlag("verbose");
        Optional<Map<String, Object>> network = Optional.empty();
        if (!scope.equals(LOCAL)) {
            network = managerCheck.isManager()
                    ? find(call.name(), scope).map(found -> toJson(found, verbose))
                    : new WorkerNetworks(engine, assigned.get()).inspect(call.name());
        }
        if (network.isPresent()) {
            Map<String, Object> json = network.get();
            call.respond(
                    json.get("Driver").equals("overlay") || scope.equals(SWARM)
                            ? json
                            : NetworkTree.withEngineFields(
                                    json, JsonValue.of(engine.getObject("/networks/" + json.get("Name")))));
        } else if (scope.equals(SWARM)) {
            throw SkepException.state("NOT_FOUND", "network " + call.name() + " not found", "");
        } else {
            engine.proxy(call);
        }
    }

    private Map<String, Object> toJson(Network network, boolean verbose) {
        String selfId = control.nodes().get(SELF).getId();
        List<Task> tasks = verbose ? control.tasks().list() : control.tasks().onNode(selfId);
        NetworkMembers members = new NetworkMembers(network, control.nodes().list(), tasks);
        Tree json = members.seenFrom(selfId);
        if (verbose) {
            json.put("Services", members.services(control.services().list()));
        }
        return json.build();
    }

    /**
     * Finds a swarm network. Unless the scope is swarm, the engine's networks take precedence in two cases: the name of
     * a predefined network, and an ID prefix that also matches an engine network.
     *
     * @param scope the request's scope parameter, or an empty string
     */
    Optional<Network> find(String reference, String scope) {
        if (!managerCheck.isManager()) {
            return Optional.empty();
        }
        try {
            Network network = control.networks().get(reference);
            boolean exact = reference.equals(network.getId()) || reference.equals(Names.of(network));
            boolean matches = scope.equals(SWARM)
                    || !NetworkTree.builtin(network)
                            && (exact
                                    || engine.getObject("/networks/" + reference)
                                            .isEmpty());
            return matches ? Optional.of(network) : Optional.empty();
        } catch (SkepException e) {
            if (ErrorResponse.isNotFound(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private void create(ApiCall call) throws IOException, InterruptedException {
        JsonValue json = call.body();
        String driver = json.get("Driver").map(JsonValue::text).orElse("");
        String scope = json.get("Scope").map(JsonValue::text).orElse("");
        if (driver.equals("overlay") && !List.of("", SWARM, "global").contains(scope)) {
            IgnoredFields.log("creating an overlay network", json, "Scope");
        }
        if (driver.equals("overlay") || scope.equals(SWARM)) {
            StringBuilder warning = new StringBuilder();
            Network network = control.networks().create(NetworkTree.spec(json), warning::append);
            ContainerNetworks localNetworks = containerNetworks.get();
            if (localNetworks != null && network.getSpec().getAttachable()) {
                // Wait until the network exists on this node, because the next request may be a "docker run" that uses
                // the network.
                localNetworks.awaitNetwork(NetworkDescriptions.of(network), NetworkTree.driver(network));
            }
            call.respond(201, Map.of("Id", network.getId(), "Warning", warning.toString()));
        } else {
            // Of the engine's own networks, only a bridge is known to be isolated.
            if (!List.of("", "bridge").contains(driver) || usesHost(json.value())) {
                control.hostAccess()
                        .createHostNetwork(json.get("Name").map(JsonValue::text).orElse(""));
            }
            call.respond(
                    201,
                    engine.send("POST", "/networks/create", withAuthorizedDriver(json, driver))
                            .value());
        }
    }

    /** Searches the whole request for an interface or addresses of this host, because the engine ignores case in keys. */
    private static boolean usesHost(Object json) {
        if (json instanceof List<?> list) {
            return list.stream().anyMatch(NetworkEndpoints::usesHost);
        }
        return json instanceof Map<?, ?> map
                && map.entrySet().stream()
                        .anyMatch(field -> usesHost(field.getKey().toString(), field.getValue()));
    }

    private static boolean usesHost(String key, Object value) {
        return key.equals("com.docker.network.bridge.name")
                || key.equalsIgnoreCase("ConfigOnly") && Boolean.TRUE.equals(value)
                || key.equalsIgnoreCase("Subnet")
                        && value instanceof String subnet
                        && HostRoutes.overlap(new HostRoutes().ranges(), subnet)
                || usesHost(value);
    }

    /**
     * Returns the request with a single Driver field. The engine ignores case in field names, so a second spelling such
     * as "driver" could otherwise select a driver that was not authorized.
     */
    private static Map<Object, Object> withAuthorizedDriver(JsonValue json, String driver) {
        Map<Object, Object> network = new LinkedHashMap<>((Map<?, ?>) json.value());
        network.keySet().removeIf(name -> "Driver".equalsIgnoreCase(String.valueOf(name)));
        network.put("Driver", driver);
        return network;
    }

    private void remove(ApiCall call) throws IOException, InterruptedException {
        Optional<Network> network = find(call.name(), "");
        if (network.isPresent()) {
            RemovalRetry.remove(
                    () -> control.networks().remove(network.get().getId()), () -> hasStaleContainer(network.get()));
            call.respondEmpty(204);
        } else {
            engine.proxy(call);
        }
    }

    /** Returns whether the swarm still lists a container of this node that has left the network. */
    private boolean hasStaleContainer(Network network) {
        return control.nodes().get(SELF).getDescription().getNetworking().getContainersList().stream()
                .filter(container -> container.containsNetworks(network.getId()))
                .anyMatch(container -> !isConnected(container.getId(), Names.of(network)));
    }

    private boolean isConnected(String container, String network) {
        JsonValue inspected = JsonValue.of(engine.getObject("/containers/" + container + "/json"));
        return inspected.at("State.Running").map(JsonValue::flag).orElse(false)
                && inspected
                        .at("NetworkSettings.Networks")
                        .flatMap(networks -> networks.get(network))
                        .isPresent();
    }

    private void prune(ApiCall call) throws IOException {
        Filters filters = call.filters("label", "label!", "until");
        PruneFilter pruneFilter = new PruneFilter(filters);
        List<Object> removed = new ArrayList<>();
        if (managerCheck.isManager()) {
            for (Network network : control.networks().list()) {
                Instant created = Times.instant(network.getMeta().getCreatedAt());
                if (!NetworkTree.builtin(network)
                        && !network.getSpec().getIngress()
                        && pruneFilter.test(network.getSpec().getAnnotations().getLabelsMap(), created)
                        && RemovalRetry.removeUnused(() -> control.networks().remove(network.getId()))) {
                    removed.add(Names.of(network));
                }
            }
        }
        // Remove networks individually: with several label! filters, the engine keeps only networks that have all the
        // labels.
        String customNetworksFilter = Filters.encode(Map.of("type", List.of("custom")));
        for (Map<String, Object> network : engine.getList("/networks?filters=" + customNetworksFilter)) {
            JsonValue local = JsonValue.of(network);
            Map<String, String> labels =
                    local.get("Labels").map(JsonValue::labels).orElse(Map.of());
            Instant created = local.get("Created")
                    .map(JsonValue::text)
                    .flatMap(Timestamps::parse)
                    .orElse(Instant.EPOCH);
            if (!backsSwarmNetwork(network)
                    && !Boolean.TRUE.equals(network.get("ConfigOnly"))
                    && pruneFilter.test(labels, created)) {
                try {
                    engine.send("DELETE", "/networks/" + network.get("Id"), null);
                    removed.add(network.get("Name"));
                } catch (SkepException e) {
                    LOG.debug("Cannot prune network {}: {}", network.get("Name"), e.getMessage());
                }
            }
        }
        call.respond(new Tree()
                .put("NetworksDeleted", removed.isEmpty() ? null : removed)
                .build());
    }
}
