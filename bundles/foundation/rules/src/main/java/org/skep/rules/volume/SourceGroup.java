package org.skep.rules.volume;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.Constraint;
import org.skep.rules.Outdated;
import org.skep.store.View;

/** Keeps the services that share a source on one node. The messages name no other service, which a user may not see. */
public record SourceGroup(View view) {
    /** Ignores the task's own node. */
    public DataNode findNode(Task task) {
        List<Volume> required = required(task);
        if (required.isEmpty()) {
            return new DataNode.Unrecorded(List.of());
        }
        return findOwnNode(task, required).orElseGet(() -> findNodeOfGroup(task, required.get(0)));
    }

    /** Returns the sources without which the task does not start. */
    public List<Volume> required(Task task) {
        return new Sources(view)
                .of(task).stream()
                        .filter(Source::isRequired)
                        .map(Source::volume)
                        .distinct()
                        .toList();
    }

    private Optional<DataNode> findOwnNode(Task task, List<Volume> required) {
        Map<Volume, List<VolumeLocation>> options = new LinkedHashMap<>();
        for (Volume volume : required) {
            List<VolumeLocation> own = ownRecords(task, volume);
            if (own.isEmpty() && !startsEmpty(task, volume)) {
                own = nestedRecords(task, volume);
            }
            if (own.isEmpty() && !hasConstraints(task) && !startsEmpty(task, volume) && isDivided(volume)) {
                return Optional.of(new DataNode.Undecided("other services have their own data of "
                        + VolumeLocations.describe(volume) + " on different nodes; add a constraint, or "
                        + chooseAdvice(task, volume)));
            }
            options.put(volume, own.isEmpty() ? otherRecords(task, volume) : own);
            if (!options.get(volume).isEmpty()
                    && options.get(volume).stream().allMatch(VolumeLocation::getUnconfirmed)) {
                return Optional.of(new DataNode.Undecided("a parent or a subdirectory of "
                        + VolumeLocations.describe(volume) + " has left node " + nodeNames(options.get(volume)) + "; "
                        + chooseAdvice(task, volume) + "; "
                        + new RecoveryAdvice(volume, serviceFlag(task, volume)).startEmpty()));
            }
            if (options.get(volume).isEmpty()
                    && !startsEmpty(task, volume)
                    && onlyReads(task, volume)
                    && isDivided(volume)) {
                return Optional.of(new DataNode.Undecided("the service only reads volume " + Names.of(volume)
                        + ", and its constraints exclude the nodes with the data; change the constraints; "
                        + new RecoveryAdvice(volume, serviceFlag(task, volume)).startEmpty()));
            }
        }
        options.values().removeIf(List::isEmpty);
        return options.keySet().stream().findFirst().map(first -> choose(task, first, options));
    }

    /** A new record of such a service would be an empty volume. A host path can have the operator's files. */
    private boolean onlyReads(Task task, Volume volume) {
        return HostPaths.isVolume(volume)
                && new Sources(view).hasWriter(volume)
                && new Sources(view)
                        .of(task).stream()
                                .filter(source -> source.volume().equals(volume))
                                .allMatch(source -> source.mount().getReadonly());
    }

    private DataNode choose(Task task, Volume first, Map<Volume, List<VolumeLocation>> options) {
        List<VolumeLocation> complete = options.get(first).stream()
                .filter(location -> options.values().stream()
                        .allMatch(others -> others.stream()
                                .anyMatch(other -> other.getNodeId().equals(location.getNodeId()))))
                .toList();
        if (complete.isEmpty()) {
            return new DataNode.Undecided("the volumes are on different nodes: "
                    + options.entrySet().stream()
                            .map(option -> Names.of(option.getKey()) + " on " + nodeNames(option.getValue()))
                            .collect(Collectors.joining(", "))
                    + "; bring them together with \"volume move\", or with \"volume update --use-node\" after a copy");
        }
        boolean isOneDirectory = complete.stream()
                .skip(1)
                .allMatch(
                        other -> VolumeLocations.isSameDirectory(complete.get(0).getData(), other.getData()));
        return isOneDirectory
                ? new DataNode.Recorded(first, complete)
                : new DataNode.Undecided(VolumeLocations.describe(first) + new NestedPaths(view).describe(first)
                        + " has separate data on nodes "
                        + nodeNames(complete) + (hasConstraints(task) ? "; " : "; add a constraint, or ")
                        + chooseAdvice(task, first));
    }

    private String chooseAdvice(Task task, Volume volume) {
        return "choose the data with \"volume update " + ShellWords.quote(Names.of(volume)) + serviceFlag(task, volume)
                + " --use-node NODE\"";
    }

    /** Returns the flag that a command for the task's record needs, if other services have their own records. */
    public String serviceFlag(Task task, Volume volume) {
        return hasSeveralRecords(volume) ? " --service " + Sources.serviceName(task) : "";
    }

    /** Returns whether different services have, or will get, their own data of the source. */
    public boolean hasSeveralRecords(Volume volume) {
        Set<String> users = new VolumeUse(view)
                .users(volume)
                .map(user -> Sources.serviceName(user.task()))
                .collect(Collectors.toSet());
        return isDivided(volume)
                || users.size() > 1
                        && VolumeLocations.records(volume).stream()
                                        .map(record -> record.getServicesMap().keySet().stream()
                                                .filter(users::contains)
                                                .collect(Collectors.toSet()))
                                        .filter(names -> !names.isEmpty())
                                        .distinct()
                                        .count()
                                > 1;
    }

    private static String nodeNames(List<VolumeLocation> locations) {
        return locations.stream().map(VolumeLocations::nodeName).sorted().collect(Collectors.joining(", "));
    }

    /**
     * Returns the record that names the task's service. Of the separate copies of a service that is scaled to one
     * replica, that is the copy of the remaining replica. After a restore of the swarm, another copy may be newer.
     */
    private List<VolumeLocation> ownRecords(Task task, Volume volume) {
        if (volume.getUndecided() || startsEmpty(task, volume)) {
            return List.of();
        }
        List<VolumeLocation> named = VolumeLocations.records(volume).stream()
                .filter(record -> record.containsServices(Sources.serviceName(task)))
                .toList();
        return named.size() == 1
                ? named
                : view.tasks().ofService(task.getServiceId()).stream()
                        .filter(other -> other.getDesiredState() != TaskState.REMOVE
                                && VolumeUse.hasStarted(other)
                                && new VolumeUse(view).uses(other, volume))
                        .max(LogPosition.OLDEST_TASK_FIRST)
                        .flatMap(last -> VolumeLocations.inUseOn(volume, last.getNodeId()))
                        .filter(location -> candidates(volume).contains(location))
                        .stream()
                        .toList();
    }

    /**
     * Returns the records of a host path's parents and subdirectories that apply to the task, one for each node. The
     * service's own record applies first, and then a record of the path itself.
     */
    private List<VolumeLocation> nestedRecords(Task task, Volume volume) {
        List<VolumeLocation> all = new NestedPaths(view).locations(volume);
        List<VolumeLocation> found = all.stream()
                .filter(record -> record.containsServices(Sources.serviceName(task)))
                .toList();
        if (found.isEmpty() && otherRecords(task, volume).isEmpty()) {
            found = all.stream()
                    .filter(record -> Outdated.meetsConstraints(node(record), task.getSpec()))
                    .toList();
            if (found.isEmpty()) {
                found = all.stream().filter(record -> !conflicts(task, record)).toList();
            }
        }
        return List.copyOf(found.stream()
                .collect(Collectors.toMap(
                        VolumeLocation::getNodeId, record -> record, (first, next) -> first, LinkedHashMap::new))
                .values());
    }

    /** Returns whether the constraints of the task and of the record's services select different nodes. */
    private boolean conflicts(Task task, VolumeLocation record) {
        return !haveCommonNode(Stream.concat(
                Stream.of(task),
                record.getServicesMap().keySet().stream()
                        .flatMap(name -> view.services().named(name).stream())
                        .map(service -> VolumeUse.sampleTask(service, 1))));
    }

    /** Returns the records among which a service without its own record must choose; empty if it gets a new record. */
    private List<VolumeLocation> otherRecords(Task task, Volume volume) {
        List<VolumeLocation> all = startsEmpty(task, volume) ? List.of() : candidates(volume);
        List<VolumeLocation> permitted = all.stream()
                .filter(record -> Outdated.meetsConstraints(node(record), task.getSpec()))
                .toList();
        return !permitted.isEmpty() || all.isEmpty() || isDivided(volume) ? permitted : all;
    }

    /** The copies of a volume count as records once their global service is gone, because they may be a database. */
    private List<VolumeLocation> candidates(Volume volume) {
        List<VolumeLocation> records = VolumeLocations.records(volume);
        return records.isEmpty()
                        && !volume.hasHostPath()
                        && new VolumeUse(view).users(volume).noneMatch(user -> new Sources(view).isGlobal(user.task()))
                ? VolumeLocations.current(volume)
                : records;
    }

    /** A removed node has only its ID and its host name. */
    private Node node(VolumeLocation location) {
        return view.nodes()
                .get(location.getNodeId())
                .orElseGet(() -> Node.newBuilder()
                        .setId(location.getNodeId())
                        .setDescription(NodeDescription.newBuilder().setHostname(location.getHostname()))
                        .build());
    }

    private DataNode findNodeOfGroup(Task task, Volume source) {
        List<Task> members = otherMembers(task);
        Map<String, DataNode> recordedByNodeId = new HashMap<>();
        for (Task member : members) {
            if (findOwnNode(member, required(member)).orElse(null) instanceof DataNode.Recorded node) {
                recordedByNodeId.putIfAbsent(node.locations().get(0).getNodeId(), node);
            }
        }
        boolean fitsOneNode = recordedByNodeId.size() <= 1
                && (members.isEmpty() || haveCommonNode(Stream.concat(Stream.of(task), members.stream())));
        if (fitsOneNode) {
            return recordedByNodeId.values().stream().findFirst().orElseGet(() -> new DataNode.Unrecorded(members));
        }
        return hasConstraints(task)
                ? new DataNode.Unrecorded(List.of())
                : new DataNode.Undecided((recordedByNodeId.size() > 1
                                ? "different nodes have the data of the services"
                                : "no node meets the constraints of all services")
                        + " that share " + VolumeLocations.describe(source)
                        + "; select this service's node with a constraint");
    }

    /** Returns a sample task of each other service that is connected to the task through shared sources. */
    public List<Task> otherMembers(Task task) {
        Map<String, Task> members = new LinkedHashMap<>(Map.of(task.getServiceId(), task));
        Deque<Task> unvisited = new ArrayDeque<>(List.of(task));
        Set<String> visited = new HashSet<>();
        while (!unvisited.isEmpty()) {
            Task member = unvisited.remove();
            for (Volume volume : required(member)) {
                if (visited.add(volume.getId()) && !startsEmpty(member, volume) && !hasSeveralRecords(volume)) {
                    members(volume).stream()
                            .filter(other -> members.putIfAbsent(other.getServiceId(), other) == null)
                            .forEach(unvisited::add);
                }
            }
        }
        return members.values().stream().skip(1).toList();
    }

    private List<Task> members(Volume volume) {
        VolumeUse use = new VolumeUse(view);
        NestedPaths nested = new NestedPaths(view);
        // Once a nested path has data, only its record applies. Otherwise a reader of /srv would join all writers
        // below.
        Stream<VolumeUse.User> unplaced = nested.users(volume)
                .filter(user -> use.record(user.task(), user.mount())
                        .filter(other -> !NestedPaths.isWritten(other)
                                && (!user.mount().getReadonly()
                                        || nested.writtenRecords(other).isEmpty()))
                        .isPresent());
        return Stream.concat(use.users(volume), unplaced)
                .filter(new Sources(view)::isRequired)
                .map(VolumeUse.User::task)
                .toList();
    }

    /** Returns whether the constraints of the source's services select different nodes, as for a database cluster. */
    public boolean isDivided(Volume volume) {
        return selectDifferentNodes(new VolumeUse(view)
                .users(volume)
                .map(VolumeUse.User::task)
                .filter(task -> !new Sources(view).isGlobal(task))
                .toList());
    }

    /** Ignores the tasks whose constraints select no node. */
    boolean selectDifferentNodes(List<Task> tasks) {
        List<Task> constrained = tasks.stream()
                .filter(task -> hasConstraints(task) && haveCommonNode(Stream.of(task)))
                .toList();
        return constrained.size() > 1 && !haveCommonNode(constrained.stream());
    }

    private boolean haveCommonNode(Stream<Task> tasks) {
        List<Constraint> constraints =
                Constraint.parseAll(tasks.flatMap(task -> task.getSpec().getPlacement().getConstraintsList().stream())
                        .distinct()
                        .toList());
        return view.nodes().all().stream().anyMatch(node -> Constraint.allMet(constraints, node));
    }

    private static boolean hasConstraints(Task task) {
        return task.getSpec().getPlacement().getConstraintsCount() > 0;
    }

    private static boolean startsEmpty(Task task, Volume volume) {
        return volume.getStartsEmptyList().contains(Sources.serviceName(task));
    }
}
