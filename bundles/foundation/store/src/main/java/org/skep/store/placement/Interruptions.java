package org.skep.store.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.placement.PublishedPorts;
import org.skep.store.SpecsInUse;
import org.skep.store.StartOrder;
import org.skep.store.View;
import org.skep.store.volume.DrainRules;
import org.skep.store.volume.VolumeUse;

/** Predicts which services are unavailable for a time when a node is drained or reboots, from the current placement. */
public record Interruptions(View view, boolean moveVolumes) {

    private static final String WAITS_FOR_VOLUME = "stops on the node until its volume is available again";
    private static final String STOPS_FIRST =
            "stops until its replacement runs, because its update order is stop-first";

    /** Returns a line for each service, sorted by name. */
    public List<String> of(Node node) {
        Map<String, List<Task>> tasksByService = view.tasks().onNode(node.getId()).stream()
                .filter(task -> VolumeUse.isLive(task) && VolumeUse.isActive(task))
                .collect(Collectors.groupingBy(Task::getServiceId));
        ReplacementCheck check = new ReplacementCheck(view, node.getId());
        Map<String, String> reasons = new TreeMap<>();
        List<Service> services = tasksByService.keySet().stream()
                .flatMap(id -> view.services().get(id).stream())
                .sorted(Comparator.comparing(Names::of))
                .toList();
        for (Service service : services) {
            find(service, tasksByService.get(service.getId()), node, check)
                    .ifPresent(reason -> reasons.put(Names.of(service), reason));
        }
        if (services.stream()
                .anyMatch(service -> needsRoom(service.getSpec()) && isLasting(reasons.get(Names.of(service))))) {
            // The order in which the replacements take the room is not predictable.
            services.stream()
                    .filter(service -> needsRoom(service.getSpec()) && !isLasting(reasons.get(Names.of(service))))
                    .forEach(service -> reasons.put(
                            Names.of(service), "can lose tasks, if other services take the remaining room first"));
        }
        // Each pass follows the dependencies one step further.
        for (boolean changed = true; changed; ) {
            changed = false;
            for (Service service : services) {
                if (service.getSpec().hasReplicated() && !isLasting(reasons.get(Names.of(service)))) {
                    Optional<String> missing = service.getSpec().getDependsOnList().stream()
                            .map(ServiceDependency::getService)
                            .filter(name -> isLasting(reasons.get(name))
                                    && !runsElsewhere(
                                            view.services().named(name).orElseThrow(), node))
                            .findFirst()
                            .map(name -> "can stop until service " + name + " runs again")
                            .or(() -> new StartOrder(view)
                                    .obstacle(service.getId())
                                    .map("can stop or block the drain, because its replacement "::concat));
                    missing.ifPresent(reason -> reasons.put(Names.of(service), reason));
                    changed |= missing.isPresent();
                }
            }
        }
        return reasons.entrySet().stream()
                .map(entry -> "service " + entry.getKey() + " " + entry.getValue())
                .toList();
    }

    /** Like {@link #of(Node)}, for the move of volumes. */
    public List<String> of(List<Volume> volumes) {
        return volumes.stream()
                .flatMap(volume -> new VolumeUse(view).liveTasks(volume).stream())
                .map(task -> "service " + task.getServiceAnnotations().getName() + " " + WAITS_FOR_VOLUME)
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isLasting(String reason) {
        return reason != null && !reason.equals(STOPS_FIRST);
    }

    private Optional<String> find(Service service, List<Task> tasks, Node node, ReplacementCheck check) {
        ServiceSpec spec = service.getSpec();
        if (spec.hasReplicatedJob() || spec.hasGlobalJob()) {
            return Optional.of("is a running job, whose task stops and starts again");
        }
        if (spec.getTask().hasRestart()
                && spec.getTask().getRestart().getCondition() == RestartPolicy.RestartCondition.NONE) {
            return Optional.of("stops and is not restarted, because its restart condition is none");
        }
        DrainRules rules = new DrainRules(view);
        if (!moveVolumes && tasks.stream().anyMatch(rules::hasData)) {
            return Optional.of("stops on the node, and waits there with its volume");
        }
        if (spec.hasReplicated() && tasks.stream().anyMatch(rules::needsData)) {
            return Optional.of(WAITS_FOR_VOLUME);
        }

        if (!ServiceDefaults.startsFirst(spec.getUpdate(), spec)
                && spec.hasReplicated()
                && view.tasks().ofService(service.getId()).stream()
                        .anyMatch(task -> VolumeUse.isActive(task)
                                && task.getStatus().getState() != TaskState.RUNNING
                                && task.getCrashLoop().getFailures() > 0)) {
            return Optional.of("has a failing replica, which can block the drain");
        }
        long unplaced = tasks.stream()
                .filter(task -> check.reserve(
                                task, SpecsInUse.revisionOf(task, service).getSpec())
                        .isPresent())
                .count();
        boolean runsElsewhere = runsElsewhere(service, node);
        if (unplaced == tasks.size() && !runsElsewhere) {
            return Optional.of("stops until the node returns, because no other node can run it");
        }
        if (unplaced > 0 && spec.hasReplicated()) {
            return Optional.of(
                    "loses " + unplaced + " of its tasks until the node returns, because no other node has room");
        }
        long parallelism = spec.hasUpdate() ? spec.getUpdate().getParallelism() : 1;
        return Optional.of(STOPS_FIRST)
                .filter(reason -> !runsElsewhere
                        && !ServiceDefaults.startsFirst(spec.getUpdate(), spec)
                        && (parallelism == 0 || parallelism >= tasks.size()));
    }

    private static boolean needsRoom(ServiceSpec spec) {
        return !spec.hasGlobal()
                && (spec.getTask().getResources().getReservations().getSerializedSize() > 0
                        || !PublishedPorts.onHost(spec.getEndpoint().getPortsList())
                                .isEmpty());
    }

    private boolean runsElsewhere(Service service, Node node) {
        return view.tasks().ofService(service.getId()).stream()
                .anyMatch(task -> VolumeUse.isActive(task)
                        && task.getStatus().getState() == TaskState.RUNNING
                        && !task.getNodeId().equals(node.getId())
                        && view.nodes()
                                .get(task.getNodeId())
                                .filter(other -> other.getStatus().getState() != NodeStatus.State.DOWN)
                                .isPresent());
    }
}
