package org.skep.migration;

import static org.skep.migration.EngineJson.child;
import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.flag;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.number;
import static org.skep.migration.EngineJson.parse;
import static org.skep.migration.EngineJson.text;

import com.google.protobuf.ByteString;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.skep.api.network.NetworkOptions;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.http.client.EngineCall;
import org.skep.template.Json;

/**
 * A Docker swarm of three nodes behind the engine's API. As in swarm mode, a drain moves tasks at once, and the
 * scheduler ignores where data is: it takes the first active node.
 */
final class FakeSwarmMode implements EngineTransport {
    static final ByteString PASSWORD = ByteString.copyFrom(new byte[] {'p', 0, -1, '\n'});

    private static final class FakeTask {
        final String id;
        final String service;
        final long slot;
        String nodeId = "";
        String state = "pending";

        FakeTask(String id, String service, long slot) {
            this.id = id;
            this.service = service;
            this.slot = slot;
        }

        boolean isActive() {
            return state.equals("pending") || state.equals("running");
        }
    }

    final Map<String, Map<String, Object>> nodes = new TreeMap<>();

    /** By name. The ID of a service is its name. */
    final Map<String, Map<String, Object>> services = new TreeMap<>();

    final Map<String, Map<String, Object>> networks = new TreeMap<>();
    final List<Object> secrets = new ArrayList<>();
    final List<Object> pluginServices = new ArrayList<>();
    final Set<String> departed = new TreeSet<>();
    final List<String> changes = new ArrayList<>();
    boolean hasReaderImage;

    /** SELinux does not let a confined container run the host's programs. */
    boolean enforcesSelinux;

    /** The tasks of this service fail once, as soon as the node n1 is active. */
    String failingService = "";

    /** The next update that scales this service down misses the pending tasks, as after a version conflict. */
    String conflictingService = "";

    private final Set<String> unreconciled = new TreeSet<>();
    private final ContainerTracker containers;
    private final Interrupter interrupter;
    private final List<FakeTask> tasks = new ArrayList<>();
    private int lastId;

    FakeSwarmMode(ContainerTracker containers, Interrupter interrupter) {
        this.containers = containers;
        this.interrupter = interrupter;
        for (int i = 1; i <= 3; i++) {
            nodes.put("n" + i, copy(parse("""
                    {"ID": "n%d", "Version": {"Index": 1}, "Description": {"Hostname": "host%d"},
                     "Spec": {"Role": "%s", "Availability": "%s", "Labels": {"rack": "r%d"}},
                     "Status": {"State": "ready", "Addr": "192.0.2.%d"}}
                    """.formatted(
                            i, i, i == 1 ? "manager" : "worker", i == 2 ? "active" : "drain", i, i))));
        }
        createNetwork(parse("""
                {"Name": "shop_back", "Driver": "overlay", "Labels": {"com.docker.stack.namespace": "shop"},
                 "IPAM": {"Driver": "default", "Options": null, "Config": [{"Subnet": "10.0.1.0/24", "Gateway": "10.0.1.1"}]}}
                """));
        secrets.add(copy(parse("{\"ID\": \"s1\", \"Spec\": {\"Name\": \"shop_pw\"}}")));
        createService("""
                {"Name": "shop_db", "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": {
                  "Networks": [{"Target": "net1", "Aliases": ["db"]}],
                  "ContainerSpec": {"Image": "db:1",
                    "Mounts": [{"Type": "volume", "Source": "shop_data", "Target": "/data"}],
                    "Secrets": [{"SecretID": "s1", "SecretName": "shop_pw",
                                 "File": {"Name": "pw", "UID": "0", "GID": "0", "Mode": 292}}]}}}
                """);
        setAvailability("n1", "active");
        createService("""
                {"Name": "shop_web", "Mode": {"Replicated": {"Replicas": 2}},
                 "EndpointSpec": {"Mode": "vip", "Ports": [{"Protocol": "tcp", "TargetPort": 80, "PublishMode": "ingress"}]},
                 "TaskTemplate": {"Networks": [{"Target": "net1"}], "ContainerSpec": {"Image": "web:1"},
                   "Placement": {"Constraints": ["node.id==n1"]}}}
                """);
        services.get("shop_web").put("Endpoint", copy(parse("""
                {"Ports": [{"Protocol": "tcp", "TargetPort": 80, "PublishedPort": 30000, "PublishMode": "ingress"}]}
                """)));
    }

    void createService(String spec) {
        JsonValue json = parse(spec);
        String name = text(json, "Name");
        services.put(name, new HashMap<>(Map.of("ID", name, "Version", Map.of("Index", 1L), "Spec", copy(json))));
        reconcile();
    }

    void completeTasks(String service) {
        tasks.stream().filter(task -> task.service.equals(service)).forEach(task -> end(task, "complete"));
    }

    void setAvailability(String nodeId, String availability) {
        child(nodes.get(nodeId), "Spec").put("Availability", availability);
        reconcile();
    }

    List<String> availabilities() {
        return nodes.keySet().stream().map(this::availability).toList();
    }

    private String availability(String nodeId) {
        return text(JsonValue.of(nodes.get(nodeId)), "Spec.Availability");
    }

    /** Returns the specifications with network names in place of IDs. */
    List<Map<String, Object>> specs() {
        return services.values().stream()
                .map(service -> new SwarmModeService(JsonValue.of(service))
                        .specWithNetworks(id -> String.valueOf(networks.get(id).get("Name"))))
                .toList();
    }

    private void createNetwork(JsonValue request) {
        Map<String, Object> network = copy(request);
        String id = "net" + ++lastId;
        network.put("Id", id);
        network.put("Scope", "swarm");
        child(network, "Options").put(NetworkOptions.VXLAN_ID, "4097");
        networks.put(id, network);
    }

    private void reconcile() {
        if (availability("n1").equals("active")) {
            tasks.stream()
                    .filter(task -> task.isActive() && task.service.equals(failingService))
                    .forEach(task -> end(task, "failed"));
            failingService = "";
        }
        for (FakeTask task : tasks) {
            boolean drained =
                    !task.nodeId.isEmpty() && availability(task.nodeId).equals("drain");
            boolean surplus = task.slot > replicas(task.service) && !unreconciled.contains(task.service);
            if (task.isActive() && (drained || surplus)) {
                end(task, "shutdown");
            }
        }
        for (String service : services.keySet()) {
            LongStream.rangeClosed(1, replicas(service))
                    .filter(slot -> tasks.stream()
                            .noneMatch(task -> task.service.equals(service)
                                    && task.slot == slot
                                    && (task.isActive() || task.state.equals("complete"))))
                    .boxed()
                    .toList()
                    .forEach(slot -> tasks.add(new FakeTask("t" + ++lastId, service, slot)));
        }
        for (FakeTask task : tasks) {
            if (task.state.equals("pending")) {
                nodes.keySet().stream()
                        .filter(nodeId -> availability(nodeId).equals("active") && allows(task.service, nodeId))
                        .findFirst()
                        .ifPresent(nodeId -> {
                            task.nodeId = nodeId;
                            task.state = "running";
                            containers.start(task.id, task.service, nodeId, false);
                        });
            }
        }
    }

    private void end(FakeTask task, String state) {
        task.state = state;
        containers.stop(task.id);
    }

    private long replicas(String service) {
        if (!services.containsKey(service)) {
            return 0;
        }
        JsonValue json = JsonValue.of(services.get(service));
        return json.at("Spec.Mode.Replicated").isPresent() ? number(json, "Spec.Mode.Replicated.Replicas") : 1;
    }

    private boolean allows(String service, String nodeId) {
        return list(JsonValue.of(services.get(service)), "Spec.TaskTemplate.Placement.Constraints").stream()
                .map(JsonValue::text)
                .allMatch(constraint -> !constraint.startsWith("node.id==") || constraint.equals("node.id==" + nodeId));
    }

    Map<String, Object> info(String nodeId) {
        return Map.of(
                "Swarm",
                departed.contains(nodeId)
                        ? Map.of("LocalNodeState", "inactive")
                        : Map.of(
                                "LocalNodeState",
                                "active",
                                "NodeID",
                                nodeId,
                                "NodeAddr",
                                "192.0.2.1",
                                "ControlAvailable",
                                true,
                                "Cluster",
                                Map.of("ID", "cluster1")));
    }

    @Override
    public EngineCall.Response send(String method, String target, byte[] body) {
        interrupter.requireAlive();
        String path = target.replaceFirst("\\?.*", "");
        List<String> parts = List.of(path.substring(1).split("/", -1));
        if (method.equals("GET")) {
            Object found = get(parts, URLDecoder.decode(target, StandardCharsets.UTF_8));
            return found == null ? respond(404, Map.of("message", "not found")) : respond(200, found);
        }
        interrupter.step();
        changes.add(method + " " + path);
        EngineCall.Response response = method.equals("POST") ? post(parts, body) : delete(parts);
        reconcile();
        interrupter.step();
        return response;
    }

    private Object get(List<String> parts, String target) {
        boolean all = parts.size() == 1;
        Map<String, Object> config = Map.of("ID", "c1", "Spec", Map.of("Name", "shop_site", "Data", "Ymx1ZQ=="));
        return switch (parts.get(0)) {
            case "info" -> info("n1");
            case "nodes" -> all ? nodes.values() : nodes.get(parts.get(1));
            case "services" -> {
                if (target.contains("runtime")) {
                    yield pluginServices;
                }
                yield all ? services.values() : services.get(parts.get(1));
            }
            case "networks" -> all ? networks.values() : networks.get(parts.get(1));
            case "secrets" -> secrets;
            case "configs" -> all ? List.of(config) : config;
            case "tasks" ->
                tasks.stream()
                        .filter(task -> target.contains("\"" + task.service + "\""))
                        .map(FakeSwarmMode::toJson)
                        .toList();
            case "images" -> hasReaderImage ? Map.of("Id", "sha256:empty") : null;
            case "containers" ->
                containers.running(false).contains(SecretReader.NAME) ? List.of(Map.of("Id", "reader")) : List.of();
            case "exec" -> Map.of("Running", false, "ExitCode", 0);
            default -> throw new AssertionError("unexpected request " + target);
        };
    }

    private static Map<String, Object> toJson(FakeTask task) {
        return Map.of(
                "CreatedAt",
                Instant.ofEpochSecond(Long.parseLong(task.id.substring(1))).toString(),
                "Slot",
                task.slot,
                "NodeID",
                task.nodeId,
                "DesiredState",
                task.isActive() ? "running" : "shutdown",
                "Status",
                Map.of("State", task.state));
    }

    private EngineCall.Response post(List<String> parts, byte[] body) {
        switch (parts.get(0) + " " + parts.getLast()) {
            case "nodes update" -> nodes.get(parts.get(1)).put("Spec", copy(JsonReader.read(body)));
            case "services update" -> {
                services.get(parts.get(1)).put("Spec", copy(JsonReader.read(body)));
                unreconciled.remove(parts.get(1));
                if (parts.get(1).equals(conflictingService)) {
                    unreconciled.add(conflictingService);
                    conflictingService = "";
                }
            }
            case "services create" -> {
                createService(new String(body, StandardCharsets.UTF_8));
                return respond(201, Map.of("ID", text(JsonReader.read(body), "Name")));
            }
            case "networks create" -> createNetwork(JsonReader.read(body));
            case "images create" -> hasReaderImage = true;
            case "containers exec" -> {
                JsonValue reader = JsonValue.of(services.get(SecretReader.NAME));
                if (enforcesSelinux
                        && !flag(reader, "Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable")) {
                    return respond(409, Map.of("message", "container reader is not running"));
                }
                return respond(201, Map.of("Id", "exec1"));
            }
            case "exec start" -> {
                ByteBuffer frames = ByteBuffer.allocate(9 * PASSWORD.size());
                for (byte next : PASSWORD.toByteArray()) {
                    frames.putInt(1 << 24).putInt(1).put(next);
                }
                return new EngineCall.Response(200, frames.array());
            }
            default -> throw new AssertionError("unexpected request " + parts);
        }
        return respond(200, Map.of());
    }

    private EngineCall.Response delete(List<String> parts) {
        String id = parts.get(1);
        switch (parts.get(0)) {
            case "services" -> services.remove(id);
            case "images" -> hasReaderImage = false;
            case "networks" -> {
                if (Json.compact(services.values()).contains("\"" + id + "\"")
                        || tasks.stream().anyMatch(task -> task.isActive() && unreconciled.contains(task.service))) {
                    return respond(400, Map.of("message", "network " + id + " is in use"));
                }
                networks.remove(id);
            }
            default -> throw new AssertionError("unexpected request " + parts);
        }
        return respond(200, Map.of());
    }

    private static EngineCall.Response respond(int status, Object json) {
        return new EngineCall.Response(status, Json.compact(json).getBytes(StandardCharsets.UTF_8));
    }
}
