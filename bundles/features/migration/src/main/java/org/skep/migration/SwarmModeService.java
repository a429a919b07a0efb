package org.skep.migration;

import static org.skep.migration.EngineJson.child;
import static org.skep.migration.EngineJson.copy;
import static org.skep.migration.EngineJson.list;
import static org.skep.migration.EngineJson.number;
import static org.skep.migration.EngineJson.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.skep.docker.json.JsonValue;

/** A service of swarm mode, with its tasks in the field {@code Tasks}. */
record SwarmModeService(JsonValue json) {
    /** No node meets this constraint, so a parked global service or job has no tasks either. */
    static final String PARKED_CONSTRAINT = "node.id==parked-by-skep-swarm-migrate";

    String name() {
        return text(json, "Spec.Name");
    }

    JsonValue spec() {
        return json.get("Spec").orElseThrow();
    }

    List<SwarmModeTask> tasks() {
        return list(json, "Tasks").stream().map(SwarmModeTask::of).toList();
    }

    boolean isReplicated() {
        return json.at("Spec.Mode.Replicated").isPresent();
    }

    boolean isJob() {
        return json.at("Spec.Mode.ReplicatedJob").isPresent()
                || json.at("Spec.Mode.GlobalJob").isPresent();
    }

    long replicas() {
        return number(json, "Spec.Mode.Replicated.Replicas");
    }

    boolean hasActiveTasks() {
        return tasks().stream().anyMatch(SwarmModeTask::isActive);
    }

    /** Whether all work of a job, or of a service that is not restarted, has succeeded. */
    boolean hasCompleted() {
        long slots = Math.max(replicas(), number(json, "Spec.Mode.ReplicatedJob.TotalCompletions"));
        return isLeftOut()
                && !isParked(spec())
                && !hasActiveTasks()
                && lastTasks().size() >= Math.max(1, slots)
                && lastTasks().stream().allMatch(task -> task.state().equals("complete"));
    }

    /** Returns the newest task of each slot, or of each node for a global mode. */
    List<SwarmModeTask> lastTasks() {
        Map<String, SwarmModeTask> last = new LinkedHashMap<>();
        tasks().forEach(task -> last.put(isGlobal() ? task.nodeId() : Long.toString(task.slot()), task));
        return List.copyOf(last.values());
    }

    boolean isGlobal() {
        return json.at("Spec.Mode.Global").isPresent()
                || json.at("Spec.Mode.GlobalJob").isPresent();
    }

    /** Whether Skep must not start the service, because that would repeat finished work. */
    boolean isLeftOut() {
        boolean mayEnd = restartCondition().equals("none") || restartCondition().equals("on-failure");
        boolean scaledToZero = isReplicated() && replicas() == 0;
        boolean ended = mayEnd && !scaledToZero && !tasks().isEmpty() && !hasActiveTasks();
        return isJob() || ended || isParked(spec());
    }

    String restartCondition() {
        return text(json, "Spec.TaskTemplate.RestartPolicy.Condition");
    }

    List<String> networkIds() {
        return list(json, "Spec.TaskTemplate.Networks").stream()
                .map(attachment -> text(attachment, "Target"))
                .toList();
    }

    /** Returns the numbers of the slots that have an active task, in ascending order. */
    List<Long> activeSlots() {
        return tasks().stream()
                .filter(SwarmModeTask::isActive)
                .map(SwarmModeTask::slot)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the node on which each active slot last ran; an empty string for a slot that never ran. */
    List<String> slotNodes() {
        List<SwarmModeTask> started =
                tasks().stream().filter(SwarmModeTask::hasStarted).toList();
        return activeSlots().stream()
                .map(slot -> started.stream()
                        .filter(task -> task.slot() == slot)
                        .reduce((older, newer) -> older.isRunning() && !newer.isRunning() ? older : newer)
                        .map(SwarmModeTask::nodeId)
                        .orElse(""))
                .toList();
    }

    static boolean isParked(JsonValue spec) {
        return list(spec, "TaskTemplate.Placement.Constraints").stream()
                .anyMatch(constraint -> constraint.text().equals(PARKED_CONSTRAINT));
    }

    /** Returns the specification without tasks and networks. A parked service keeps its ID and its registry login. */
    static Map<String, Object> parked(JsonValue spec) {
        Map<String, Object> parked = copy(spec);
        Map<String, Object> task = child(parked, "TaskTemplate");
        task.remove("Networks");
        child(task, "Placement").put("Constraints", List.of(PARKED_CONSTRAINT));
        if (spec.at("Mode.Replicated").isPresent()) {
            setReplicas(parked, 0);
        }
        return parked;
    }

    static void setReplicas(Map<String, Object> spec, long replicas) {
        child(child(spec, "Mode"), "Replicated").put("Replicas", replicas);
    }

    /** Returns the specification with each network ID replaced. */
    Map<String, Object> specWithNetworks(UnaryOperator<String> replacement) {
        Map<String, Object> spec = copy(spec());
        List<Map<String, Object>> attachments = new ArrayList<>();
        for (JsonValue attachment : list(json, "Spec.TaskTemplate.Networks")) {
            Map<String, Object> changed = copy(attachment);
            changed.put("Target", replacement.apply(text(attachment, "Target")));
            attachments.add(changed);
        }
        if (!attachments.isEmpty()) {
            child(spec, "TaskTemplate").put("Networks", attachments);
        }
        return spec;
    }
}
