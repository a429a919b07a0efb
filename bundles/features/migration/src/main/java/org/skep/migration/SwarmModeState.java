package org.skep.migration;

import static org.skep.migration.EngineJson.child;
import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.elements;
import static org.skep.migration.EngineJson.flag;
import static org.skep.migration.EngineJson.labels;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.network.NetworkOptions;
import org.skep.docker.json.JsonValue;

/** The objects of swarm mode at one time, in the JSON of Docker's API. Secrets and configs have no data. */
record SwarmModeState(JsonValue json) {
    static final SwarmModeState EMPTY = new SwarmModeState(JsonValue.of(Map.of()));

    /** @throws SkepException unless this node's engine is a manager of a working Docker swarm */
    static JsonValue requireManager(SwarmModeClient client) throws InterruptedException {
        JsonValue info = client.get("/info");
        String state = text(info, "Swarm.LocalNodeState");
        if (state.equals("locked")) {
            throw notUsable("the Docker swarm is locked", "run \"docker swarm unlock\"");
        }
        if (!flag(info, "Swarm.ControlAvailable")) {
            throw notUsable(
                    "this node's Docker Engine is not a manager of a Docker swarm (its swarm state is " + state + ")",
                    "run the command on a host that \"docker node ls\" lists as a manager");
        }
        if (!text(info, "Swarm.Error").isEmpty()) {
            throw notUsable("the Docker swarm reports: " + text(info, "Swarm.Error"), "repair the Docker swarm first");
        }
        return info;
    }

    private static SkepException notUsable(String reason, String hint) {
        return SkepException.state("NOT_SWARM_MODE_MANAGER", "cannot migrate: " + reason, hint);
    }

    static SwarmModeState read(SwarmModeClient client) throws InterruptedException {
        JsonValue info = requireManager(client);
        List<JsonValue> networks = client.networks();
        Map<String, String> networkNames = new LinkedHashMap<>();
        networks.forEach(network -> networkNames.put(text(network, "Id"), text(network, "Name")));
        List<Object> services = new ArrayList<>();
        for (JsonValue listed : elements(client.get("/services"))) {
            SwarmModeService service = new SwarmModeService(listed);
            if (service.name().equals(SecretReader.NAME)) {
                continue;
            }
            Map<String, Object> fields = copy(listed);
            fields.remove("PreviousSpec");
            fields.put(
                    "Tasks",
                    client.tasks(text(listed, "ID")).stream()
                            .map(SwarmModeTask::toJson)
                            .toList());
            services.add(fields);
            // The list of networks omits the swarm's own IDs for predefined networks such as host.
            for (String id : service.networkIds()) {
                if (!networkNames.containsKey(id)) {
                    networkNames.put(id, text(client.get("/networks/" + id), "Name"));
                }
            }
        }
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("ClusterID", text(info, "Swarm.Cluster.ID"));
        state.put("LocalNodeID", text(info, "Swarm.NodeID"));
        state.put("LocalAddress", text(info, "Swarm.NodeAddr"));
        state.put("Nodes", client.get("/nodes").value());
        state.put("Services", services);
        // The engine lists services that run plug-ins only on request.
        state.put(
                "PluginServices",
                client.filtered("/services", "runtime", "plugin").stream()
                        .map(service -> text(service, "Spec.Name"))
                        .toList());
        state.put("Networks", networks.stream().map(JsonValue::value).toList());
        state.put("NetworkNames", networkNames);
        state.put("Secrets", withoutData(client.get("/secrets")));
        state.put("Configs", withoutData(client.get("/configs")));
        return new SwarmModeState(JsonValue.of(state));
    }

    private static List<Object> withoutData(JsonValue objects) {
        List<Object> result = new ArrayList<>();
        for (JsonValue object : elements(objects)) {
            Map<String, Object> fields = copy(object);
            child(fields, "Spec").remove("Data");
            result.add(fields);
        }
        return result;
    }

    /** Returns this state with the availability that the nodes had in an earlier state. */
    SwarmModeState withAvailabilityOf(SwarmModeState earlier) {
        List<Object> nodes = new ArrayList<>();
        for (SwarmModeNode node : nodes()) {
            Map<String, Object> fields = copy(node.json());
            earlier.node(node.id())
                    .ifPresent(before -> child(fields, "Spec").put("Availability", before.availability()));
            nodes.add(fields);
        }
        Map<String, Object> state = copy(json);
        state.put("Nodes", nodes);
        return new SwarmModeState(JsonValue.of(state));
    }

    String clusterId() {
        return text(json, "ClusterID");
    }

    String localNodeId() {
        return text(json, "LocalNodeID");
    }

    String localAddress() {
        return text(json, "LocalAddress");
    }

    List<SwarmModeNode> nodes() {
        return list(json, "Nodes").stream()
                .map(SwarmModeNode::new)
                .sorted(Comparator.comparing(SwarmModeNode::hostname))
                .toList();
    }

    Optional<SwarmModeNode> node(String id) {
        return nodes().stream().filter(node -> node.id().equals(id)).findFirst();
    }

    boolean isActive(String nodeId) {
        return node(nodeId).filter(SwarmModeNode::isActive).isPresent();
    }

    List<SwarmModeService> services() {
        return list(json, "Services").stream()
                .map(SwarmModeService::new)
                .sorted(Comparator.comparing(SwarmModeService::name))
                .toList();
    }

    List<String> pluginServices() {
        return list(json, "PluginServices").stream().map(JsonValue::text).toList();
    }

    List<SwarmModeService> migratedServices() {
        return services().stream().filter(service -> !service.isLeftOut()).toList();
    }

    /** Includes services that are left out, if they would prevent the removal of a network. */
    List<SwarmModeService> servicesToPark() {
        Set<String> ids =
                migratedNetworks().stream().map(network -> text(network, "Id")).collect(Collectors.toSet());
        return services().stream()
                .filter(service ->
                        !service.isLeftOut() || service.networkIds().stream().anyMatch(ids::contains))
                .toList();
    }

    List<JsonValue> networks() {
        return list(json, "Networks");
    }

    List<JsonValue> migratedNetworks() {
        return Stream.concat(overlayNetworks().stream(), networks().stream().filter(SwarmModeState::isLan))
                .toList();
    }

    /** The configuration networks stay in the engines, where Skep reads them too. */
    static boolean isLan(JsonValue network) {
        return text(network, "Driver").matches("macvlan|ipvlan")
                && !text(network, "ConfigFrom.Network").isEmpty();
    }

    List<JsonValue> overlayNetworks() {
        return networks().stream()
                .filter(network -> text(network, "Driver").equals("overlay") && !flag(network, "Ingress"))
                .toList();
    }

    Set<String> migratedNetworkNames() {
        return migratedNetworks().stream().map(network -> text(network, "Name")).collect(Collectors.toSet());
    }

    String networkName(String id) {
        return labels(json, "NetworkNames").getOrDefault(id, id);
    }

    static List<Cidr> subnets(JsonValue network) {
        return isLan(network)
                ? List.of()
                : list(network, "IPAM.Config").stream()
                        .flatMap(config -> Cidr.parse(text(config, "Subnet")).stream())
                        .toList();
    }

    /** Returns the request that creates the network. Each swarm assigns its own VXLAN IDs. */
    static Map<String, Object> createRequest(JsonValue network) {
        Map<String, Object> request = copy(network);
        if (isLan(network)) {
            request.keySet()
                    .retainAll(Set.of("Name", "Driver", "Scope", "ConfigFrom", "Internal", "Attachable", "Labels"));
            return request;
        }
        request.keySet()
                .retainAll(
                        Set.of("Name", "Driver", "EnableIPv6", "IPAM", "Internal", "Attachable", "Labels", "Options"));
        child(request, "Options").remove(NetworkOptions.VXLAN_ID);
        return request;
    }

    List<JsonValue> secrets() {
        return list(json, "Secrets");
    }

    List<JsonValue> configs() {
        return list(json, "Configs");
    }

    /** @param kind {@code Secret} or {@code Config} */
    Optional<String> contentId(String kind, String name) {
        return list(json, kind + "s").stream()
                .filter(content -> text(content, "Spec.Name").equals(name))
                .map(content -> text(content, "ID"))
                .findFirst();
    }

    Set<String> contentIds() {
        return Stream.concat(secrets().stream(), configs().stream())
                .map(content -> text(content, "ID"))
                .collect(Collectors.toSet());
    }

    /** Returns how many tasks of the service must run again. A paused node starts no task of a global service. */
    long expectedTasks(SwarmModeService service) {
        long running = service.tasks().stream()
                .filter(task -> task.isRunning() && (service.isReplicated() || isActive(task.nodeId())))
                .count();
        return service.isReplicated() ? Math.min(running, service.replicas()) : running;
    }
}
