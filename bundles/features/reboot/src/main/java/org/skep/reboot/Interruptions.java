package org.skep.reboot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.View;
import org.skep.store.placement.NodeFilter;
import org.skep.store.placement.NodeInfo;
import org.skep.store.placement.TaskRequirements;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.VolumeUse;

/** Predicts which services are unavailable for a time when a node reboots, from the current placement. */
record Interruptions(View view, boolean moveVolumes) {

    /** Returns a line for each service, sorted by name. */
    List<String> of(Node node) {
        Map<String, List<Task>> tasksByService = view.tasks().onNode(node.getId()).stream()
                .filter(task -> VolumeUse.isLive(task) && VolumeUse.isActive(task))
                .collect(Collectors.groupingBy(Task::getServiceId));
        return tasksByService.entrySet().stream()
                .flatMap(tasks -> view.services().get(tasks.getKey()).stream()
                        .flatMap(service -> find(service, tasks.getValue(), node).stream()
                                .map(reason -> "service " + Names.of(service) + " " + reason)))
                .sorted()
                .toList();
    }

    private Optional<String> find(Service service, List<Task> tasks, Node node) {
        ServiceSpec spec = service.getSpec();
        if (spec.hasReplicatedJob() || spec.hasGlobalJob()) {
            return Optional.of("is a running job, whose task stops and starts again");
        }
        if (spec.getTask().hasRestart()
                && spec.getTask().getRestart().getCondition() == RestartPolicy.RestartCondition.NONE
                && spec.hasReplicated()) {
            return Optional.of("stops and is not restarted, because its restart condition is none");
        }
        DrainRules rules = new DrainRules(view);
        if (!moveVolumes && tasks.stream().anyMatch(rules::hasData)) {
            return Optional.of("stops on the node, and waits there with its volume");
        }
        if (spec.hasReplicated() && tasks.stream().anyMatch(rules::needsData)) {
            return Optional.of("stops on the node until its volume is available again");
        }
        boolean runsElsewhere = view.tasks().ofService(service.getId()).stream()
                .anyMatch(task -> VolumeUse.isActive(task)
                        && task.getStatus().getState() == TaskState.RUNNING
                        && !task.getNodeId().equals(node.getId()));
        if (!ServiceDefaults.startsFirst(spec.getUpdate(), spec)
                && spec.hasReplicated()
                && view.tasks().ofService(service.getId()).stream()
                        .anyMatch(task -> VolumeUse.isActive(task)
                                && task.getStatus().getState() != TaskState.RUNNING
                                && task.getCrashLoop().getFailures() > 0)) {
            return Optional.of("has a failing replica, which can block the drain");
        }
        if (runsElsewhere) {
            return Optional.empty();
        }
        if (spec.hasGlobal() || !fitsElsewhere(tasks.get(0))) {
            return Optional.of("stops until the node returns, because no other node can run it");
        }
        long parallelism = spec.hasUpdate() ? spec.getUpdate().getParallelism() : 1;
        return Optional.of("stops until its replacement runs, because its update order is stop-first")
                .filter(reason -> !ServiceDefaults.startsFirst(spec.getUpdate(), spec)
                        && (parallelism == 0 || parallelism >= tasks.size()));
    }

    private boolean fitsElsewhere(Task task) {
        TaskRequirements requirements = TaskRequirements.of(new VolumeUse(view).replacement(task), view);
        return view.nodes().all().stream()
                .filter(other -> !other.getId().equals(task.getNodeId()))
                .anyMatch(other -> {
                    NodeInfo info = new NodeInfo(other.getId());
                    info.setNode(other);
                    view.tasks().onNode(other.getId()).forEach(info::add);
                    return NodeFilter.findRejecting(info, requirements).isEmpty();
                });
    }
}
