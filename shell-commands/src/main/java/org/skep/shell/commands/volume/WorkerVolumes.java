package org.skep.shell.commands.volume;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.node.NodeConfig;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Permission;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.protocol.Names;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.shell.commands.LocalEngine;
import org.skep.template.Json;

/** The volumes of a worker's Docker Engine. As in swarm mode, the volume commands on a worker use these volumes. */
@Component(service = WorkerVolumes.class)
public final class WorkerVolumes {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Control control;
    private final SwarmLifecycle swarm;
    private final LocalEngine engine;

    @Activate
    public WorkerVolumes(@Reference Control control, @Reference SwarmLifecycle swarm, @Reference NodeConfig config) {
        this.control = control;
        this.swarm = swarm;
        this.engine = new LocalEngine(config, "VOLUME_REFUSED");
    }

    /** @param services empty while the service is unavailable */
    static Optional<WorkerVolumes> ifWorker(List<WorkerVolumes> services) {
        return services.stream().filter(WorkerVolumes::applies).findFirst();
    }

    /** The engine does not separate the volumes of stacks. */
    private boolean applies() {
        SwarmLifecycle.Status node = swarm.membership();
        return node.state() == SwarmLifecycle.State.ACTIVE
                && !node.manager()
                && swarm.status().runtime().equals("docker")
                && !control.scope().isLimited();
    }

    List<Volume> list() {
        return list("");
    }

    /** Returns the names of the volumes that containers use. */
    Set<String> usedNames() {
        return list("?filters=" + encode("{\"dangling\":[\"false\"]}")).stream()
                .map(Names::of)
                .collect(Collectors.toSet());
    }

    private List<Volume> list(String query) {
        return send("GET", "/volumes" + query, "")
                .get("Volumes")
                .map(all -> all.list(WorkerVolumes::parse))
                .orElse(List.of());
    }

    @SuppressWarnings("unchecked") // The response is a JSON object.
    Map<String, Object> inspect(String name) {
        if (list().stream().map(Names::of).noneMatch(name::equals)) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND, "no such volume: " + name, "a worker has only the volumes of its engine");
        }
        return (Map<String, Object>) send("GET", "/volumes/" + encode(name), "").value();
    }

    /** Returns the existing volume if the name is in use, as the engine does. */
    Volume create(VolumeSpec spec, Session session) {
        if (!Permission.HOST_ACCESS.isGrantedTo(session.role())) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    "creating a volume in a worker's engine needs the role admin",
                    "create the volume on a manager");
        }
        return parse(send(
                "POST",
                "/volumes/create",
                Json.compact(Map.of(
                        "Name", spec.getAnnotations().getName(),
                        "Labels", spec.getAnnotations().getLabelsMap(),
                        "Driver", spec.getDriver().getName(),
                        "DriverOpts", spec.getDriver().getOptionsMap()))));
    }

    private static Volume parse(JsonValue json) {
        VolumeSpec.Builder spec = VolumeSpec.newBuilder();
        spec.getAnnotationsBuilder().setName(json.get("Name").orElseThrow().text());
        spec.getDriverBuilder().setName(json.get("Driver").orElseThrow().text());
        json.get("Labels").map(JsonValue::labels).ifPresent(spec.getAnnotationsBuilder()::putAllLabels);
        json.get("Options").map(JsonValue::labels).ifPresent(spec.getDriverBuilder()::putAllOptions);
        return Volume.newBuilder().setSpec(spec).build();
    }

    private JsonValue send(String method, String target, String body) {
        return JsonReader.read(engine.send(method, target, body, TIMEOUT));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
