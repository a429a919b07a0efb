package org.skep.docker.api.swarm;

import static org.skep.control.access.Permission.MANAGE_SERVICES;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.control.DataChanges;
import org.skep.control.Services;
import org.skep.control.Stacks;
import org.skep.control.status.DataRowText;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiRouter;
import org.skep.docker.api.http.Filters;
import org.skep.docker.api.http.LocalEngineClient;
import org.skep.docker.api.http.ReadHandlers;
import org.skep.docker.api.http.RouteHandler;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.ServiceTree;
import org.skep.docker.json.SpecLayout;
import org.skep.protocol.JsonLayouts;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Version;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.UpdateServiceRequest;

/** Handles {@code /services}. */
public record ServiceEndpoints(Control control, LocalEngineClient engine, ReadHandlers reads) {

    private static final List<String> MODES = List.of("replicated", "global", "replicated-job", "global-job");

    /** Before this API version, clients read Networks at the top level of the spec, not in TaskTemplate. */
    private static final int TASK_NETWORKS_VERSION = 25;

    /** The values of the rollback parameter that mean no rollback. Docker CLI 29 and later send "none". */
    private static final Set<String> NO_ROLLBACK = Set.of("", "none");

    /** From this API version on, the top-level Networks of a request is not copied into TaskTemplate. */
    private static final int TASK_NETWORKS_ONLY_VERSION = 44;

    private static final String TASK_TEMPLATE = "TaskTemplate";

    public void register(ApiRouter routes) {
        StackDeploys deploys = new StackDeploys();
        RouteHandler list = reads.encoded(this::list);
        routes.get("/services", call -> {
                    deploys.onList(call);
                    list.handle(call);
                })
                .get("/services/{}", reads.of(this::inspect))
                .add("POST", "/services/create", MANAGE_SERVICES, call -> create(call, deploys))
                .add("POST", "/services/{}/update", MANAGE_SERVICES, call -> update(call, deploys))
                .add("DELETE", "/services/{}", MANAGE_SERVICES, this::remove);
    }

    private byte[] list(ApiCall call) {
        Filters filters = call.filters("id", "label", "mode", "name", "runtime");
        boolean includeStatus = call.strictFlag("status");
        Map<String, TaskCounts> taskCounts = includeStatus ? control.tasks().counts() : Map.of();
        List<Service> services = control.services().list().stream()
                .filter(service -> filters.matchesPrefix("id", service.getId())
                        && filters.matchesPrefix(
                                "name", service.getSpec().getAnnotations().getName())
                        && filters.matchesLabels(
                                "label", service.getSpec().getAnnotations().getLabelsMap())
                        && filters.matchesKeyword("mode", MODES, mode(service.getSpec()))
                        && filters.matchesKeyword("runtime", List.of("container", "plugin"), "container"))
                .toList();
        return reads.encodeList(services, service -> {
            Map<String, Object> json = toJson(call, service, /* insertDefaults= */ false);
            if (includeStatus) {
                json.put(
                        "ServiceStatus",
                        ServiceTaskCounts.of(
                                        service,
                                        taskCounts.getOrDefault(service.getId(), TaskCounts.getDefaultInstance()))
                                .toJson());
            }
            return json;
        });
    }

    private static String mode(ServiceSpec spec) {
        return switch (spec.getModeCase()) {
            case GLOBAL -> "global";
            case REPLICATED_JOB -> "replicated-job";
            case GLOBAL_JOB -> "global-job";
            default -> "replicated";
        };
    }

    private Object inspect(ApiCall call) {
        return toJson(call, control.services().get(call.name()), call.strictFlag("insertDefaults"));
    }

    private static Map<String, Object> toJson(ApiCall call, Service service, boolean insertDefaults) {
        Map<String, Object> json =
                new LinkedHashMap<>(insertDefaults ? ServiceTree.withDefaults(service) : ServiceTree.of(service));
        json.computeIfPresent(
                "Spec",
                (name, spec) -> SpecLayout.apply(JsonLayouts.of(service, service.getSpec()), spec, insertDefaults));
        json.computeIfPresent(
                "PreviousSpec",
                (name, spec) -> SpecLayout.apply(
                        JsonLayouts.of(service, service.getPreviousSpec()), spec, /* insertDefaults= */ false));
        if (call.version().isBefore(TASK_NETWORKS_VERSION)) {
            json.computeIfPresent("Spec", (name, spec) -> withTopLevelNetworks((Map<?, ?>) spec));
        }
        return json;
    }

    private static Map<Object, Object> withTopLevelNetworks(Map<?, ?> spec) {
        Map<Object, Object> all = new LinkedHashMap<>(spec);
        if (spec.get(TASK_TEMPLATE) instanceof Map<?, ?> task && task.get("Networks") != null) {
            all.put("Networks", task.get("Networks"));
        }
        return all;
    }

    /** Reads the request body. For older clients, copies the top-level Networks into TaskTemplate. */
    private static JsonValue readBody(ApiCall call) throws IOException {
        JsonValue json = call.body();
        Optional<JsonValue> networks = json.get("Networks").filter(list -> !list.isEmpty());
        if (networks.isEmpty()
                || !call.version().isBefore(TASK_NETWORKS_ONLY_VERSION)
                || json.at(TASK_TEMPLATE + ".Networks").isPresent()) {
            return json;
        }
        Map<Object, Object> task = new LinkedHashMap<>(json.get(TASK_TEMPLATE)
                .map(template -> (Map<?, ?>) template.value())
                .orElse(Map.of()));
        task.put("Networks", networks.get().value());
        Map<Object, Object> spec = new LinkedHashMap<>((Map<?, ?>) json.value());
        spec.keySet().removeIf(name -> TASK_TEMPLATE.equalsIgnoreCase(String.valueOf(name)));
        spec.put(TASK_TEMPLATE, task);
        return JsonValue.of(spec);
    }

    private void create(ApiCall call, StackDeploys deploys) throws IOException {
        JsonValue json = readBody(call);
        ServiceSpec spec = new RegistryAuthHeader(control)
                .apply(call, new ServiceNetworkResolver(engine).resolve(ServiceTree.spec(json)));
        CreateServiceRequest request = CreateServiceRequest.newBuilder()
                .setSpec(spec)
                .setBy(call.requester())
                .setJsonLayout(SpecLayout.of(json, spec))
                .addAllDeployedServices(deploys.add(call, spec))
                .build();
        Service service = control.leader().call(leader -> leader.createService(request));
        Map<String, Object> response = new HashMap<>();
        response.put("ID", service.getId());
        List<String> warnings = new ArrayList<>(DeprecatedNetworks.warnings(json, ServiceSpec.getDefaultInstance())
                .orElse(List.of()));
        warnings.addAll(control.services().warnings(service));
        // The volumes of the image are not known yet.
        if (spec.getTask().getContainer().getMountsCount() > 0) {
            warnings.addAll(dataWarnings(DataChanges.ofNewService(control, service.getId())));
        }
        response.put("Warnings", warnings.isEmpty() ? null : warnings);
        call.respond(201, response);
    }

    private void update(ApiCall call, StackDeploys deploys) throws IOException {
        long version = call.objectVersion();
        JsonValue json = readBody(call);
        Service service = control.services().get(call.name());
        ServiceSpec requested = new ServiceNetworkResolver(engine).resolve(ServiceTree.spec(json, service.getSpec()));
        Optional<String> rollback = call.query("rollback").filter(value -> !NO_ROLLBACK.contains(value));
        List<String> warnings = new ArrayList<>(
                DeprecatedNetworks.warnings(json, service.getSpec()).orElse(List.of()));
        DataChanges data = DataChanges.ofService(control, service.getId());
        if (rollback.isPresent()) {
            if (!rollback.get().equals("previous")) {
                throw SkepException.user(
                        "INVALID_ARGUMENT", "invalid value '" + rollback.get() + "' for rollback", "previous or none");
            }
            Service restored =
                    control.services().rollback(service.getId(), version, OptionalLong.empty(), call.requester());
            Services.earlierSecrets(service.getSpec(), restored.getSpec())
                    .forEach(name -> warnings.add("The service returns to an earlier version of secret " + name));
        } else {
            ServiceSpec spec = new RegistryAuthHeader(control)
                    .apply(call, ExtensionFieldMerger.merge(service.getSpec(), requested, call.version()));
            List<String> deployed = deploys.add(call, spec);
            // A deploy starts all services, as it sets the number of replicas.
            ServiceSpec kept = RedeployedReplicas.keepManagedCount(
                    service,
                    deployed.isEmpty() ? spec : spec.toBuilder().clearStopped().build(),
                    json);
            UpdateServiceRequest request = UpdateServiceRequest.newBuilder()
                    .setId(service.getId())
                    .setVersion(Version.newBuilder().setIndex(version))
                    .setSpec(kept)
                    .setBy(call.requester())
                    .setJsonLayout(SpecLayout.of(json, kept))
                    .addAllDeployedServices(deployed)
                    .build();
            control.leader().call(leader -> leader.updateService(request));
            RemovedRoutes.warnings(service.getSpec(), kept).forEach(warnings::add);
            Stacks.takeoverWarning(List.of(service.getSpec()), List.of(kept)).ifPresent(warnings::add);
        }
        warnings.addAll(control.services().warnings(service));
        warnings.addAll(dataWarnings(data));
        Map<String, Object> response = new HashMap<>();
        response.put("Warnings", warnings.isEmpty() ? null : warnings);
        call.respond(response);
    }

    private static List<String> dataWarnings(DataChanges changes) {
        List<String> warnings = new ArrayList<>();
        changes.rows(warnings::add).stream()
                .map(DataRowText::new)
                .filter(DataRowText::hasRisk)
                .map(DataRowText::warning)
                .forEach(warnings::add);
        return warnings;
    }

    private void remove(ApiCall call) throws IOException {
        control.services().remove(call.name());
        call.respondEmpty(200);
    }
}
