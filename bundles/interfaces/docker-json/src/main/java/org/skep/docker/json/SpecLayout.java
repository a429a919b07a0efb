package org.skep.docker.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.skep.protocol.JsonLayout;
import org.skep.protocol.Privileges;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;

/**
 * Returns a service's specification with the fields that its client sent. Skep stores an empty object, a default value
 * and a missing field alike, but clients such as Terraform compare the JSON.
 */
public final class SpecLayout {

    private static final String RESOURCES = "TaskTemplate.Resources";
    private static final String PLACEMENT = "TaskTemplate.Placement";
    private static final String DNS = "TaskTemplate.ContainerSpec.DNSConfig";

    /** An object follows the objects that it contains. */
    private static final List<String> OPTIONAL = List.of(
            RESOURCES + ".Limits",
            RESOURCES + ".Reservations",
            RESOURCES,
            PLACEMENT,
            DNS,
            "TaskTemplate.ContainerSpec.Healthcheck",
            "TaskTemplate.ContainerSpec.Init",
            "TaskTemplate.ContainerSpec.Privileges",
            "TaskTemplate.ContainerSpec.StopGracePeriod",
            "TaskTemplate.LogDriver",
            "TaskTemplate.RestartPolicy",
            "UpdateConfig",
            "RollbackConfig",
            "EndpointSpec");

    private static final Set<String> INSERTED_AS_DEFAULTS = Set.of(RESOURCES, PLACEMENT, DNS);
    private static final List<Map<String, String>> EMPTY = List.of(Map.of(), Map.of("Mode", "vip"));

    private SpecLayout() {}

    /** @param spec the specification that is stored for the request */
    public static JsonLayout of(JsonValue request, ServiceSpec spec) {
        JsonValue stored = JsonValue.of(ServiceTree.spec(spec));
        JsonLayout.Builder layout = JsonLayout.newBuilder();
        for (String path : OPTIONAL) {
            boolean sent = request.at(path).isPresent();
            if (sent != stored.at(path).isPresent()) {
                layout.putPresent(path, sent);
            }
        }
        return layout.build();
    }

    /** Never hides or replaces a value, because other commands may have changed the service since the request. */
    public static Object apply(Map<String, Boolean> layout, Object spec, boolean insertDefaults) {
        Object result = spec;
        for (String path : OPTIONAL) {
            Boolean sent = layout.get(path);
            if (Boolean.TRUE.equals(sent)) {
                result = edit(result, Tree.splitPath(path), value -> value == null ? defaultValue(path) : value);
            } else if (sent != null && !(insertDefaults && INSERTED_AS_DEFAULTS.contains(path))) {
                result = edit(
                        result, Tree.splitPath(path), value -> value == null || EMPTY.contains(value) ? null : value);
            }
        }
        return result;
    }

    private static Object defaultValue(String path) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getTaskBuilder().getContainerBuilder().setPrivileges(Privileges.getDefaultInstance());
        return JsonValue.of(ServiceTree.spec(ServiceDefaults.fill(spec.build())))
                .at(path)
                .map(JsonValue::value)
                .orElse(Map.of());
    }

    /** @param change receives and returns null for a missing field */
    private static Object edit(Object json, List<String> path, UnaryOperator<Object> change) {
        if (path.isEmpty()) {
            return change.apply(json);
        }
        Map<Object, Object> copy = new LinkedHashMap<>((Map<?, ?>) json);
        copy.compute(path.get(0), (name, value) -> edit(value, path.subList(1, path.size()), change));
        return copy;
    }
}
