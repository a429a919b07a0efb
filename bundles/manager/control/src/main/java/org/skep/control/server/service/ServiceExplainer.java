package org.skep.control.server.service;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.status.ServiceState;
import org.skep.control.status.SlotStatus;
import org.skep.control.status.UnavailableNodes;
import org.skep.protocol.Names;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Placement;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDefaults;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.Constraint;
import org.skep.rules.UpdateHolds;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Capacity;
import org.skep.store.View;

/**
 * Produces the output of {@code service explain}: the status and placement rules of each slot, and the reasons for
 * missing tasks.
 */
final class ServiceExplainer {

    private final View view;
    private final Service service;
    private final ServiceState status;
    private final Instant now;
    private final List<Constraint> constraints;

    ServiceExplainer(View view, Service service, Instant now) {
        this.view = view;
        this.service = service;
        this.now = now;
        this.status = ServiceState.of(service, view.tasks().allOfService(service.getId()), view.nodes()::get, now);
        this.constraints =
                Constraint.parseAll(service.getSpec().getTask().getPlacement().getConstraintsList());
    }

    List<Explanation> lines() {
        String placementRules = placement();
        Optional<String> unavailable = UnavailableNodes.describe(view.nodes().all());
        // Each entry of places() is the status of one slot, or of one node for a global service.
        Stream<Explanation> slots = status.slots().stream().map(slot -> {
            List<String> reasons = new ArrayList<>(slot.reasons());
            if (isPlaced(slot.task())) {
                // Insert the placement rules after the first reason.
                reasons.add(1, placementRules);
                reasons.addAll(describeData(slot.task()));
            }
            // The scheduler's message can already have this advice.
            if (slot.task().getStatus().getState() != TaskState.RUNNING
                    && reasons.stream().noneMatch(reason -> reason.contains("\"volume restore"))) {
                reasons.addAll(describeBackups(slot.task()));
            }
            if (UnavailableNodes.affect(slot.task())) {
                unavailable.ifPresent(reasons::add);
            }
            return Explanation.newBuilder()
                    .setTask(slot.task().getId())
                    .setSubject(slot.name())
                    .addAllReasons(reasons)
                    .build();
        });
        Stream<Explanation> missingTasks = status.global() && !status.idle()
                ? view.nodes().all().stream().flatMap(node -> explainMissingTask(node).stream())
                : describeMissingReplicas().map(this::ofService).stream();
        boolean isServing = !status.job()
                && status.slots().stream()
                        .filter(slot -> !PreStartSteps.isStep(slot.task()))
                        .anyMatch(slot -> slot.task().getStatus().getState() == TaskState.RUNNING);
        Stream<Explanation> endpoints =
                isServing ? Stream.of(ofService(new ServiceEndpointExplainer(view, service).lines())) : Stream.empty();
        Stream<Explanation> capacity =
                Stream.of(view.capacity()).filter(Capacity::isFull).map(full -> ofService(full.describeFull()));
        return Stream.of(
                        slots,
                        missingTasks,
                        describeUpdate().map(this::ofService).stream(),
                        describeOldContent().map(this::ofService),
                        describeVolumeProblems().map(this::ofService),
                        describeLanPorts().map(this::ofService),
                        endpoints,
                        capacity)
                .flatMap(lines -> lines)
                .toList();
    }

    /** Includes replaced tasks, which may be unable to stop. */
    private Stream<String> describeVolumeProblems() {
        return view.tasks().allOfService(service.getId()).stream()
                .flatMap(task -> view
                        .nodes()
                        .get(task.getNodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN
                                && node.getDescription().containsVolumeProblems(task.getId()))
                        .map(node -> "WARNING: on node " + Names.of(node) + ", "
                                + node.getDescription().getVolumeProblemsOrThrow(task.getId()))
                        .stream())
                .distinct()
                .sorted();
    }

    private Stream<String> describeLanPorts() {
        return service.getSpec().getTask().getNetworksList().stream()
                .flatMap(attachment -> view.networks().get(attachment.getTarget()).stream())
                .flatMap(network -> NetworkDescriptions.portWarning(network.getSpec(), service.getSpec()).stream())
                .map("WARNING: "::concat);
    }

    private Stream<String> describeOldContent() {
        return ContentKind.ALL.stream()
                .flatMap(kind -> new ContentReader<>(kind, view)
                        .referencesInUse(service)
                        .filter(use -> !new ContentReader<>(kind, view).isUpToDate(use.id()))
                        .map(use -> "keeps an old version of " + kind.noun() + " " + use.name() + "; see \""
                                + kind.noun() + " history " + use.name() + "\"")
                        .distinct());
    }

    private Explanation ofService(String reason) {
        return ofService(List.of(reason));
    }

    private Explanation ofService(List<String> reasons) {
        return Explanation.newBuilder()
                .setSubject(Names.of(service))
                .addAllReasons(reasons)
                .build();
    }

    /** Names the data that the task does not use. The task's own warning ends with the task, but this data stays. */
    private List<String> describeData(Task task) {
        List<String> lines = new ArrayList<>();
        if (!task.getVolumeWarning().isEmpty()) {
            lines.add("WARNING: " + task.getVolumeWarning());
        }
        for (Volume volume : new VolumeUse(view).ownVolumes(task, task.getNodeId())) {
            String name = ShellWords.quote(Names.of(volume));
            VolumeLocations.inState(volume, VolumeLocation.State.OUTDATED).stream()
                    .map(VolumeLocations::nodeName)
                    .forEach(node -> lines.add("node " + node + " has other data of " + VolumeLocations.describe(volume)
                            + "; to use that data, run \"volume update " + name + " --use-node " + node + "\""));
        }
        return lines;
    }

    private List<String> describeBackups(Task task) {
        return new VolumeUse(view)
                .volumes(task).stream()
                        .filter(this::isLost)
                        .flatMap(volume -> new RecoveryAdvice(volume).restore(now).stream())
                        .toList();
    }

    private boolean isLost(Volume volume) {
        List<VolumeLocation> current = VolumeLocations.current(volume);
        return !current.isEmpty()
                && current.stream()
                        .allMatch(copy -> VolumeLocations.isUnusable(copy)
                                || view.nodes()
                                        .get(copy.getNodeId())
                                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                                        .isEmpty());
    }

    private static boolean isPlaced(Task task) {
        return !task.getNodeId().isEmpty()
                && task.getDesiredState().getNumber() <= TaskState.COMPLETE_VALUE
                && task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE;
    }

    private String placement() {
        long eligibleNodes = view.nodes().all().stream()
                .filter(node -> exclusionReason(node).isEmpty())
                .count();
        List<String> conditions = new ArrayList<>(List.of("ready", "active"));
        constraints.forEach(constraint -> conditions.add(constraint.toString()));
        return describeStrategy() + String.join(", ", conditions) + " (" + eligibleNodes + " of "
                + view.nodes().size() + " now)";
    }

    private String describeStrategy() {
        if (status.global()) {
            return "placed one on each node that is ";
        }
        Placement placement = service.getSpec().getTask().getPlacement();
        List<String> spreadLevels = new ArrayList<>();
        placement
                .getPreferencesList()
                .forEach(preference -> spreadLevels.add(preference.getSpread().getSpreadDescriptor()));
        boolean spread =
                placement.getStrategy().isEmpty() || placement.getStrategy().equals(PlacementStrategy.DEFAULT);
        if (spread) {
            spreadLevels.add("nodes that are ");
            return "placed by spreading over " + String.join(", then over ", spreadLevels);
        }
        return "placed by strategy " + placement.getStrategy()
                + (spreadLevels.isEmpty() ? "" : ", spread over " + String.join(", then over ", spreadLevels) + ",")
                + " on nodes that are ";
    }

    /** Returns why a node is not eligible for the service's tasks, regardless of its free resources. */
    private Optional<String> exclusionReason(Node node) {
        List<String> unmet = constraints.stream()
                .filter(constraint -> !constraint.metBy(node))
                .map(Constraint::toString)
                .toList();
        if (!unmet.isEmpty()) {
            return Optional.of("does not meet " + String.join(", ", unmet));
        }
        if (node.getSpec().getAvailability() != NodeSpec.Availability.ACTIVE) {
            return Optional.of(
                    "its availability is " + lowerCaseName(node.getSpec().getAvailability()));
        }
        return Optional.of(node.getStatus().getState())
                .filter(state -> state != NodeStatus.State.READY)
                .map(state -> "it is " + lowerCaseName(state));
    }

    private static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private Optional<Explanation> explainMissingTask(Node node) {
        if (status.slots().stream().map(SlotStatus::id).anyMatch(node.getId()::equals)) {
            return Optional.empty();
        }
        String name = Names.of(node);
        String why =
                "no task on node " + name + ": " + exclusionReason(node).orElse("the task has not been created yet");
        return Optional.of(Explanation.newBuilder()
                .setSubject(Names.of(service) + "." + name)
                .addReasons(why)
                .build());
    }

    private Optional<String> describeMissingReplicas() {
        if (ServiceDefaults.isStopped(service.getSpec())) {
            return Optional.of("the service is stopped; to start it, run \"service start " + Names.of(service) + "\"");
        }
        if (ProgramHistory.isSkipped(service)) {
            return Optional.of(
                    "the job has not run again, because this revision had completed before a rollback or a migration");
        }
        if (ProgramHistory.isOutdated(service)) {
            return Optional.of("only an earlier version of the job has run");
        }
        if (status.idle()) {
            return Optional.of("no run is active; the job starts only on its schedule or with \"service run\"");
        }
        if (PreStartSteps.isBlocking(service)) {
            return Optional.of("new tasks wait for " + PreStartSteps.describe(service));
        }
        long missingCount = status.total() - status.slots().size();
        if (status.job()) {
            long maxConcurrent = service.getSpec().getReplicatedJob().getMaxConcurrent();
            return Optional.of(status.done() + " of " + status.total() + " tasks have completed"
                    + (missingCount > 0
                            ? "; " + missingCount + " are waiting, because at most " + maxConcurrent + " run at a time"
                            : ""));
        }
        return status.total() == 0
                ? Optional.of("the service has 0 replicas")
                : Optional.of(missingCount + " of " + status.total() + " replicas have no task yet")
                        .filter(text -> missingCount > 0);
    }

    private Optional<String> describeUpdate() {
        if (UpdateHolds.isHeld(service)) {
            return Optional.of("the new revision is " + UpdateHolds.describe(service));
        }
        String message = service.getUpdateStatus().getMessage();
        return switch (status.update()) {
            case UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED ->
                Optional.of(message.isEmpty() ? lowerCaseName(status.update()).replace('_', ' ') : message);
            default -> Optional.empty();
        };
    }
}
