package org.skep.rules.placement;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.protocol.BindMounts;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.rules.PreStartSpecs;
import org.skep.rules.placement.Verdict.Cause;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * The tasks of services that a deploy or a rollback removes, and creates again with another name or mode. Such tasks
 * have no rolling update, and all stop at once. The view is the state after the change.
 */
public final class ServiceReplacement extends Replacement {

    private final Map<String, Service> predecessors;
    private final boolean checksDependencies;

    private ServiceReplacement(
            View view, List<Group> groups, Map<String, Service> predecessors, boolean checksDependencies) {
        super(view, groups, Optional.empty());
        this.predecessors = predecessors;
        this.checksDependencies = checksDependencies;
    }

    /** @param before the stack's services before the change */
    public static ServiceReplacement of(
            View view, List<Service> before, List<Service> after, boolean checksDependencies) {
        List<Group> groups = new ArrayList<>();
        Map<String, Service> predecessors = new HashMap<>();
        Set<String> existing = before.stream().map(Service::getId).collect(Collectors.toSet());
        List<Service> stopped = before.stream()
                .filter(old -> view.services().get(old.getId()).isEmpty()
                        && !runningTasks(view, old).isEmpty())
                .toList();
        for (Service created : after) {
            stopped.stream()
                    .filter(old -> !existing.contains(created.getId())
                            && runsTasks(created.getSpec())
                            && maySucceed(old, created.getSpec()))
                    .min(Comparator.comparing((Service old) -> !Names.of(old).equals(Names.of(created)))
                            .thenComparing(old -> !isSuccessor(old, created.getSpec())))
                    .ifPresent(old -> {
                        predecessors.put(created.getId(), old);
                        groups.add(new Group(created, created.getSpec(), asTasksOf(created, runningTasks(view, old))));
                    });
        }
        return new ServiceReplacement(view, groups, predecessors, checksDependencies);
    }

    /** Returns the names of the services that stop. */
    public List<String> replacedServices() {
        return predecessors.values().stream().map(Names::of).distinct().sorted().toList();
    }

    /** Checks only that a node can get each image, for services that replace no particular service. */
    public static Replacement ofImages(View view, List<ServiceSpec> specs) {
        List<Group> groups = specs.stream()
                .filter(spec -> !spec.hasReplicated() || spec.getReplicated().getReplicas() > 0)
                .flatMap(spec -> Stream.concat(
                                Stream.of(spec.getTask()),
                                spec.getTask().getPreStartList().stream()
                                        .filter(step -> !step.getImage().isEmpty())
                                        .map(step -> PreStartSpecs.of(spec.getTask(), step)))
                        .map(task -> spec.toBuilder().setTask(task).build()))
                .map(spec -> new Group(Service.newBuilder().setSpec(spec).build(), spec, List.of()))
                .toList();
        return new ServiceReplacement(view, groups, Map.of(), false);
    }

    /** Returns why a rollback must not give the service this specification: the task would lose its volume. */
    public static Optional<String> findSeparation(View view, Service service) {
        return runningTasks(view, service).stream()
                .flatMap(task -> new ReplacementNodes(view).explainSeparation(task, service.getSpec()).stream())
                .findFirst();
    }

    public static List<Task> runningTasks(View view, Service service) {
        return view.tasks().ofService(service.getId()).stream()
                .filter(task -> task.getDesiredState() == TaskState.RUNNING
                        && task.getStatus().getState() == TaskState.RUNNING)
                .sorted(Comparator.comparingLong(Task::getSlot).thenComparing(Task::getNodeId))
                .toList();
    }

    private static boolean runsTasks(ServiceSpec spec) {
        return spec.hasGlobal() || spec.getReplicated().getReplicas() > 0;
    }

    /** A file does not say that a service was renamed, but the service keeps its program, data, routes or ports. */
    private static boolean maySucceed(Service old, ServiceSpec spec) {
        return isSuccessor(old, spec) || program(old.getSpec()).equals(program(spec));
    }

    /** Unrelated services, such as two sites, can run the same program. */
    private static boolean isSuccessor(Service old, ServiceSpec spec) {
        return !Collections.disjoint(identity(old.getSpec()), identity(spec));
    }

    private static String program(ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        return ImageName.repository(container.getImage()) + container.getCommandList() + container.getArgsList();
    }

    private static Set<String> identity(ServiceSpec spec) {
        ContainerSpec container = spec.getTask().getContainer();
        return Stream.of(
                        Stream.of(
                                "name " + spec.getAnnotations().getName(),
                                "program " + program(spec) + container.getEnvList() + container.getMountsList()
                                        + container.getConfigsList().stream()
                                                .map(ConfigReference::getConfigName)
                                                .toList()),
                        spec.getAnnotations().getTaskPortsList().stream().map(entry -> "route " + entry.getValue()),
                        writableMounts(spec).map("data "::concat),
                        spec.getEndpoint().getPortsList().stream()
                                .filter(port -> port.getPublishedPort() != 0)
                                .map(port -> "port " + port.getPublishedPort()))
                .flatMap(parts -> parts)
                .collect(Collectors.toSet());
    }

    private static Stream<String> writableMounts(ServiceSpec spec) {
        return spec.getTask().getContainer().getMountsList().stream()
                .filter(mount -> BindMounts.holdsData(mount) || VolumeUse.isNamed(mount) && !mount.getReadonly())
                .map(mount -> mount.getSource() + ":" + mount.getTarget());
    }

    /** Returns the old tasks as the first slots of the new service. The room of the old tasks counts as free anyway. */
    private static List<Task> asTasksOf(Service service, List<Task> old) {
        boolean isGlobal = service.getSpec().hasGlobal();
        return IntStream.range(0, (int) Math.min(
                        old.size(),
                        isGlobal ? 1 : service.getSpec().getReplicated().getReplicas()))
                .mapToObj(index -> old.get(index).toBuilder()
                        .setServiceId(service.getId())
                        .setServiceAnnotations(service.getSpec().getAnnotations())
                        .setSlot(isGlobal ? 0 : index + 1)
                        .setDesiredState(TaskState.SHUTDOWN)
                        // A new replica has no reason to prefer the node of one task of a global service.
                        .setNodeId(
                                old.get(index).getSlot() == 0 && old.size() > 1
                                        ? ""
                                        : old.get(index).getNodeId())
                        .build())
                .toList();
    }

    @Override
    boolean needsPreparation(Group group) {
        return true;
    }

    @Override
    List<Node> destinations(Group group, ReplacementNodes nodes) {
        return nodes.suitableNodes(group.spec());
    }

    @Override
    List<Node> destinationsOf(Task task, ServiceSpec spec, List<Node> all, ReplacementNodes nodes) {
        return spec.hasGlobal() ? all : super.destinationsOf(task, spec, all, nodes);
    }

    /** A dependency or a new pre-start step may fail after the old tasks have stopped. If the rename is doubtful, only jobs and steps count. */
    @Override
    Verdict checkDependencies(Group group, Instant now) {
        if (!checksDependencies) {
            return Verdict.ready(List.of());
        }
        TaskSpec before = predecessors.get(group.service().getId()).getSpec().getTask();
        TaskSpec after = group.spec().getTask();
        boolean hasNewSteps = after.getPreStartCount() > 0
                && !(after.getPreStartList().equals(before.getPreStartList())
                        && after.getContainer()
                                .getImage()
                                .equals(before.getContainer().getImage()));
        boolean isEvident = isSuccessor(predecessors.get(group.service().getId()), group.spec());
        // A dependency that only gets a new name has its own check.
        Service.Builder service = group.service().toBuilder();
        service.getSpecBuilder()
                .clearDependsOn()
                .addAllDependsOn(group.spec().getDependsOnList().stream()
                        .filter(dependency ->
                                isEvident || dependency.getCondition() == ServiceDependency.Condition.COMPLETED)
                        .filter(dependency -> groups.stream()
                                .noneMatch(other -> Names.of(other.service()).equals(dependency.getService())))
                        .toList());
        return new StartConditions(view)
                .unmetCondition(service.build(), "", now)
                .or(() -> Optional.of("the replacement waits for new pre-start steps")
                        .filter(any -> hasNewSteps))
                .map(reason -> Verdict.blocked(Cause.DEPENDENCY, reason))
                .orElse(Verdict.ready(List.of()));
    }

    /** New requirements may leave room for fewer tasks, but one task must run. */
    @Override
    Verdict checkNodes(ReplacementNodes nodes) {
        for (Group group : groups) {
            Optional<String> obstacle =
                    group.tasks().stream().findFirst().flatMap(task -> findObstacle(task, group.spec(), nodes));
            if (obstacle.isPresent()) {
                return Verdict.blocked(Cause.NODE, obstacle.get()).of(group.service());
            }
        }
        return allReady();
    }

    private Optional<String> findObstacle(Task task, ServiceSpec spec, ReplacementNodes nodes) {
        if (spec.hasGlobal()) {
            return nodes.reserveAmong(view.nodes().all(), task, spec);
        }
        DataNode node = new SourceGroup(view).findNode(nodes.replacement(task, spec));
        return nodes.explainSeparation(task, spec)
                .or(() -> node instanceof DataNode.Undecided undecided
                        ? Optional.of(undecided.reason())
                        : Optional.empty())
                .or(() -> nodes.reserve(task, spec));
    }
}
