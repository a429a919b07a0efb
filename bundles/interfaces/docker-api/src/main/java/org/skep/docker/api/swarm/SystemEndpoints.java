package org.skep.docker.api.swarm;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Permission;
import org.skep.daemon.KnownManagers;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.ApiVersion;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.Tree;

/**
 * Handles {@code /_ping}, {@code /version} and {@code /info}. These succeed even if the swarm or the engine is
 * unavailable.
 */
public record SystemEndpoints(
        Control control,
        SwarmLifecycle swarm,
        NodeConfig config,
        LocalEngineClient engine,
        BuilderVersionCache builderVersionCache,
        Supplier<List<KnownManagers.Manager>> managers,
        ReadHandlers reads) {

    /**
     * The Docker version that Skep reports, because some tools check it. This Docker release has the same maximum API
     * version as Skep.
     */
    private static final String ENGINE_VERSION = "29.0.0";

    private static final String ENGINE_COMPONENT_NAME = "Engine";
    private static final Path MEMINFO = Path.of("/proc/meminfo");

    public void register(ApiRouter routes) {
        routes.get("/_ping", this::ping)
                .add("HEAD", "/_ping", Permission.READ, this::ping)
                .get("/version", reads.of(call -> version()))
                .get("/info", reads.of(call -> info()));
    }

    private void ping(ApiCall call) throws IOException, InterruptedException {
        Map<String, String> headers = new TreeMap<>(Map.of(
                "Content-Type", "text/plain; charset=utf-8",
                "Cache-Control", "no-cache, no-store, must-revalidate",
                "Pragma", "no-cache",
                "Docker-Experimental", "false",
                "Swarm", swarmHeader()));
        builderVersionCache.version().ifPresent(version -> headers.put("Builder-Version", version));
        call.exchange().answer(200, headers, "OK".getBytes(StandardCharsets.US_ASCII));
    }

    private String swarmHeader() {
        SwarmLifecycle.Status status = swarm.membership();
        String state = status.state().name().toLowerCase(Locale.ROOT);
        return status.state() == SwarmLifecycle.State.ACTIVE
                ? state + (status.manager() ? "/manager" : "/worker")
                : state;
    }

    private Object version() {
        Map<String, Object> engineJson = engine.getObject("/version");
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("ApiVersion", ApiVersion.NEWEST.toString());
        details.put("MinAPIVersion", ApiVersion.OLDEST.toString());
        details.put("Os", "linux");
        details.put("Arch", architecture("amd64"));
        details.put("KernelVersion", System.getProperty("os.version", ""));
        for (String field : List.of("GitCommit", "GoVersion", "BuildTime")) {
            details.put(field, String.valueOf(engineJson.getOrDefault(field, "")));
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("Platform", Map.of("Name", "Skep " + config.version()));
        all.put("Components", components(details, engineJson));
        all.put("Version", ENGINE_VERSION);
        all.putAll(details);
        return all;
    }

    private List<Object> components(Map<String, Object> details, Map<String, Object> engineJson) {
        Map<String, Object> engineDetails = new LinkedHashMap<>(details);
        engineDetails.put("Experimental", "false");
        List<Object> components = new ArrayList<>();
        components.add(component(ENGINE_COMPONENT_NAME, ENGINE_VERSION, engineDetails));
        components.add(component(
                "Skep",
                config.version(),
                Map.of("JavaVersion", Runtime.version().toString())));
        // Append the real engine's components. Its "Engine" entry is renamed, because Skep reports that entry itself.
        if (engineJson.get("Components") instanceof List<?> engineComponents) {
            for (Object engineComponent : engineComponents) {
                if (engineComponent instanceof Map<?, ?> componentFields) {
                    components.add(
                            ENGINE_COMPONENT_NAME.equals(componentFields.get("Name"))
                                    ? component(
                                            "Docker Engine",
                                            componentFields.get("Version"),
                                            componentFields.get("Details"))
                                    : componentFields);
                }
            }
        }
        return components;
    }

    private static Map<String, Object> component(String name, Object version, Object details) {
        return new Tree()
                .put("Name", name)
                .put("Version", version)
                .put("Details", details)
                .build();
    }

    private Object info() {
        Map<String, Object> all = new LinkedHashMap<>(defaultInfo());
        try {
            if (engine.get("/info").map(JsonValue::value).orElse(null) instanceof Map<?, ?> engineJson) {
                engineJson.forEach((name, value) -> all.put(String.valueOf(name), value));
            }
        } catch (SkepException e) {
            all.put("Warnings", List.of("WARNING: " + e.line()));
        }
        all.put("Swarm", new SwarmInfo(control, swarm, managers.get()).toJson());
        return all;
    }

    /** Returns the fields that clients require, for use when the engine does not provide them. */
    private Map<String, Object> defaultInfo() {
        SwarmLifecycle.Status status = swarm.membership();
        return new Tree()
                .put("ID", status.nodeId())
                .put("Name", status.hostname())
                .put("ServerVersion", ENGINE_VERSION)
                .put("OSType", "linux")
                .put("OperatingSystem", System.getProperty("os.name", "Linux"))
                .put("Architecture", architecture("x86_64"))
                .put("KernelVersion", System.getProperty("os.version", ""))
                .put("NCPU", Runtime.getRuntime().availableProcessors())
                .put("MemTotal", totalMemory())
                .put("Driver", "")
                .put("DockerRootDir", config.stateDir().toString())
                .put("Containers", 0)
                .put("ContainersRunning", 0)
                .put("ContainersPaused", 0)
                .put("ContainersStopped", 0)
                .put("Images", 0)
                .put("Plugins", Map.of("Volume", List.of(), "Network", List.of(), "Log", List.of()))
                .put(
                        "Labels",
                        new TreeMap<>(config.labels())
                                .entrySet().stream()
                                        .map(label -> label.getKey() + "=" + label.getValue())
                                        .toList())
                .put("Warnings", null)
                .put("SecurityOptions", List.of())
                .put("RegistryConfig", Map.of())
                .put("Runtimes", Map.of())
                .put("DefaultRuntime", status.runtime())
                .put("IndexServerAddress", "")
                .build();
    }

    /** @param amd64Name the name to report for the amd64 architecture */
    private static String architecture(String amd64Name) {
        String name = System.getProperty("os.arch", "");
        return name.equals("amd64") ? amd64Name : name;
    }

    private static long totalMemory() {
        try {
            return Files.readAllLines(MEMINFO).stream()
                    .filter(line -> line.startsWith("MemTotal:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            return 0;
        }
    }
}
