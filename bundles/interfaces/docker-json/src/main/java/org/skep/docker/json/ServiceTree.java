package org.skep.docker.json;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.protocol.Endpoint;
import org.skep.protocol.JobStatus;
import org.skep.protocol.ReplicatedService;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.UpdateStatus;

/** Converts services to and from Docker API JSON. */
public final class ServiceTree {

    private static final String TASK_TEMPLATE = "TaskTemplate";
    private static final String RUNTIME = "container";
    private static final List<String> MODES = List.of("Replicated", "Global", "ReplicatedJob", "GlobalJob");

    private static final List<FieldGroup> FIELD_GROUPS = FieldGroup.of(SpecFields.ALL);
    private static final String ENDPOINT_SPEC = "EndpointSpec";
    private static final List<FieldGroup> ENDPOINT_GROUPS = groupsUnder(ENDPOINT_SPEC);
    private static final List<FieldGroup> TASK_GROUPS = groupsUnder(TASK_TEMPLATE);

    private ServiceTree() {}

    /** Returns the service with its spec as submitted, without defaults. */
    public static Map<String, Object> of(Service service) {
        // Tree.has omits a field if the condition is false, and Tree.some omits a field that is empty.
        return Tree.object(service.getId(), service.getMeta())
                .some("Revision", service.getRevision())
                .put("Spec", spec(service.getSpec()))
                .has(service.hasPreviousSpec(), "PreviousSpec", service.getPreviousSpec(), ServiceTree::spec)
                .put("Endpoint", endpoint(service.getEndpoint()))
                .has(service.hasUpdateStatus(), "UpdateStatus", service.getUpdateStatus(), ServiceTree::updateStatus)
                .has(service.hasJobStatus(), "JobStatus", service.getJobStatus(), ServiceTree::jobStatus)
                .build();
    }

    /** Returns the service with defaults filled in for unset fields. */
    public static Map<String, Object> withDefaults(Service service) {
        return of(service.toBuilder()
                .setSpec(ServiceDefaults.fill(service.getSpec()))
                .build());
    }

    /** Converts a task spec to the JSON of a TaskTemplate. */
    public static Object task(TaskSpec task) {
        return write(ServiceSpec.newBuilder().setTask(task).build(), TASK_GROUPS)
                .at(List.of(TASK_TEMPLATE))
                .put("Runtime", RUNTIME)
                .build();
    }

    static TaskSpec readTask(JsonValue template) {
        return spec(JsonValue.of(Map.of(TASK_TEMPLATE, template.value()))).getTask();
    }

    /** Returns the state as UpdateStatus spells it, such as {@code rollback_completed}. */
    public static String state(UpdateStatus.UpdateState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** Parses the spec of a new service. */
    public static ServiceSpec spec(JsonValue json) {
        checkMode(json);
        json.get(TASK_TEMPLATE).ifPresent(ServiceTree::checkTask);
        ServiceSpec.Builder spec = newSpec();
        FIELD_GROUPS.forEach(group -> group.read(json, spec));
        // TotalCompletions defaults to MaxConcurrent.
        if (spec.hasReplicatedJob()
                && json.at("Mode.ReplicatedJob.TotalCompletions").isEmpty()) {
            spec.getReplicatedJobBuilder()
                    .setTotalCompletions(spec.getReplicatedJob().getMaxConcurrent());
        }
        return EmptyParts.drop(spec, ServiceSpec.getDefaultInstance());
    }

    /** Parses an update to a service that the client has read, with or without defaults. */
    public static ServiceSpec spec(JsonValue json, ServiceSpec current) {
        ServiceSpec roundTripped = roundTrip(current);
        return SpecMerger.merge(current, List.of(roundTripped, ServiceDefaults.fill(roundTripped)), spec(json));
    }

    /** Returns the spec that results if a client reads this spec and sends it back unchanged. */
    private static ServiceSpec roundTrip(ServiceSpec current) {
        ServiceSpec.Builder result = newSpec();
        FIELD_GROUPS.forEach(group -> group.copy(current, result));
        return EmptyParts.drop(result, ServiceSpec.getDefaultInstance());
    }

    private static ServiceSpec.Builder newSpec() {
        return ServiceSpec.newBuilder()
                .setReplicated(ReplicatedService.newBuilder().setReplicas(1));
    }

    private static void checkMode(JsonValue json) {
        List<String> modes = json.get("Mode")
                .map(mode ->
                        MODES.stream().filter(name -> mode.find(name) != null).toList())
                .orElse(List.of());
        if (modes.size() > 1) {
            throw SkepException.user(
                    "INVALID_MODE", "Mode: " + String.join(" and ", modes) + " are set", "set only one mode");
        }
    }

    private static void checkTask(JsonValue task) {
        task.refuse("PluginSpec");
        task.refuse("NetworkAttachmentSpec");
        task.get("Runtime").filter(runtime -> !runtime.isEmpty()).ifPresent(runtime -> {
            if (!runtime.text().equals(RUNTIME)) {
                throw runtime.wrong("is not " + RUNTIME + ", the only runtime that Skep supports");
            }
        });
    }

    static Map<String, Object> spec(ServiceSpec spec) {
        Tree tree = write(spec, FIELD_GROUPS);
        tree.at(List.of(TASK_TEMPLATE)).put("Runtime", RUNTIME);
        return tree.build();
    }

    private static Tree write(ServiceSpec spec, List<FieldGroup> groups) {
        Tree tree = new Tree();
        groups.forEach(group -> group.write(spec, tree));
        return tree;
    }

    /** Returns the field groups under a top-level field of the spec. */
    private static List<FieldGroup> groupsUnder(String field) {
        return FIELD_GROUPS.stream()
                .filter(group -> group.path().stream().limit(1).anyMatch(field::equals))
                .toList();
    }

    private static Map<String, Object> endpoint(Endpoint endpoint) {
        Object spec = endpoint.hasSpec()
                ? write(ServiceSpec.newBuilder().setEndpoint(endpoint.getSpec()).build(), ENDPOINT_GROUPS)
                        .build()
                        .get(ENDPOINT_SPEC)
                : Map.of();
        return new Tree()
                .put("Spec", spec)
                .some("Ports", SpecFields.PORT.list().write().apply(endpoint.getPortsList()))
                .some(
                        "VirtualIPs",
                        Tree.list(
                                endpoint.getVirtualIpsList(),
                                vip -> new Tree()
                                        .put("NetworkID", vip.getNetworkId())
                                        .put("Addr", vip.getAddr())
                                        .build()))
                .build();
    }

    private static Map<String, Object> updateStatus(UpdateStatus status) {
        return new Tree()
                .put("State", state(status.getState()))
                .has(status.hasStartedAt(), "StartedAt", status.getStartedAt(), Tree::time)
                .has(status.hasCompletedAt(), "CompletedAt", status.getCompletedAt(), Tree::time)
                .put("Message", status.getMessage())
                .build();
    }

    private static Map<String, Object> jobStatus(JobStatus status) {
        return new Tree()
                .put(
                        "JobIteration",
                        new Tree()
                                .some("Index", status.getJobIteration().getIndex())
                                .build())
                .has(status.hasLastExecution(), "LastExecution", status.getLastExecution(), Tree::time)
                .build();
    }
}
