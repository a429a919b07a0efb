package org.skep.rules.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.runtime.SharedPaths;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Names;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.ExpectedDirectory;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.HostPathUse;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.NestedPaths;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Decides from a search whether a node has the sources of a task. The node checks again when the task starts. */
public record SourceCheck(View view, MountSearch search, Task task) {
    public enum Cause {
        /** A task has used the source on the node. */
        DISAPPEARED,
        MISSING,
        /** The mount cannot create its source, so the node rejects the task, as in swarm mode. */
        REJECTED
    }

    public record Problem(Source source, String nodeId, Cause cause) {}

    /** Returns the paths and volumes that the search must include. */
    public static Set<String> names(View view, Task task) {
        return new Sources(view)
                .of(task).stream()
                        .filter(source -> isChecked(view, task, source))
                        .flatMap(source -> Stream.concat(
                                Stream.of(source.volume()),
                                new NestedPaths(view).writtenRecords(source.volume()).stream()))
                        .map(Names::of)
                        .collect(Collectors.toSet());
    }

    /** Returns the parents and subdirectories with data on the node. The task needs their disks too. */
    private static List<Volume> nestedOn(View view, Task task, Source source, String nodeId) {
        Volume volume = source.volume();
        return source.isRequired() && !volume.getStartsEmptyList().contains(Sources.serviceName(task))
                ? new NestedPaths(view)
                        .writtenRecords(volume).stream()
                                .filter(nested -> VolumeLocations.inUseOn(nested, nodeId)
                                        .filter(location -> location.hasDirectory() && !location.getUnconfirmed())
                                        .isPresent())
                                .toList()
                : List.of();
    }

    /** A volume on one node needs no search, because its task has no other node to go to. */
    private static boolean isChecked(View view, Task task, Source source) {
        if (source.isPath() || source.mayStartEmpty()) {
            return source.isPath();
        }
        // A global service has separate data on the nodes whose engines lack the volume.
        return VolumeLocations.hasEngineDriver(source.volume())
                ? !new Sources(view).isGlobal(task)
                : source.kind() == MountKind.PER_NODE
                        && VolumeUse.isStable(source.mount())
                        && VolumeLocations.isTracked(source.volume())
                        && isUsed(source.volume());
    }

    /** Returns the directories that the task's node must find. */
    public static List<ExpectedDirectory> expectedDirectories(View view, Task task) {
        List<ExpectedDirectory> expected = new ArrayList<>();
        for (Source source : new Sources(view).of(task)) {
            if (source.isRecorded() && !source.mayStartEmpty() && VolumeUse.isStable(source.mount())) {
                Volume volume = source.volume();
                usedDirectory(volume, task.getNodeId())
                        .or(() -> Optional.of(SourceDirectory.getDefaultInstance())
                                .filter(any ->
                                        source.isPath() && source.mayCreate() && mustExist(task, source, volume)))
                        .ifPresent(directory -> expected.add(ExpectedDirectory.newBuilder()
                                .setTarget(source.mount().getTarget())
                                .setDirectory(directory.toBuilder()
                                        .setNetwork(Sources.storage(task, volume) == HostPathUse.Storage.NETWORK))
                                .build()));
            }
            for (Volume nested : nestedOn(view, task, source, task.getNodeId())) {
                expected.add(ExpectedDirectory.newBuilder()
                        .setNestedPath(Names.of(nested))
                        .setDirectory(usedDirectory(nested, task.getNodeId()).orElseThrow())
                        .build());
            }
        }
        return expected;
    }

    /** Returns the paths that the start of the task on the node creates. */
    public Set<String> createdPaths(String nodeId) {
        return new Sources(view)
                .of(task).stream()
                        .filter(source -> source.isPath() && source.mayCreate())
                        .map(Source::name)
                        .filter(path -> search.state(path, nodeId) == HostPathState.PATH_MISSING)
                        .collect(Collectors.toSet());
    }

    /** Returns the first problem of each of the nodes that has a problem, by node ID. */
    public Map<String, Problem> findProblems(Collection<String> nodeIds) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        for (Source source : new Sources(view).of(task)) {
            if (isChecked(view, task, source)) {
                Volume volume = new HostPathSurvey(view, search).result(task, source);
                for (String nodeId : nodeIds) {
                    findUnmounted(source, nodeId)
                            .or(() ->
                                    findCause(source, volume, nodeId).map(cause -> new Problem(source, nodeId, cause)))
                            .ifPresent(problem -> problems.merge(
                                    nodeId, problem, (first, next) -> first.cause() == Cause.REJECTED ? next : first));
                }
            }
        }
        return problems;
    }

    private Optional<Cause> findCause(Source source, Volume volume, String nodeId) {
        if (VolumeLocations.hasEngineDriver(volume)) {
            return Optional.of(Cause.MISSING).filter(any -> !search.hasEngineVolume(source.name(), nodeId));
        }
        HostPathState state = search.state(source.name(), nodeId);
        Optional<SourceDirectory> used = usedDirectory(volume, nodeId).filter(any -> !source.mayStartEmpty());
        if (used.isPresent() && HostPaths.hasDisappeared(used.get(), state, search.directory(source.name(), nodeId))) {
            return Optional.of(Cause.DISAPPEARED);
        }
        if (state == HostPathState.PATH_MISSING && !source.mayCreate()) {
            boolean isNew =
                    !isUsed(volume) && nestedOn(view, task, source, nodeId).isEmpty()
                            || new Sources(view).isGlobal(task)
                            || source.mayStartEmpty();
            return Optional.of(isNew ? Cause.REJECTED : Cause.MISSING);
        }
        return Optional.of(Cause.MISSING)
                .filter(any -> source.isPath() && !source.mayStartEmpty() && lacksPath(source, volume, nodeId, state));
    }

    private Optional<Problem> findUnmounted(Source source, String nodeId) {
        return nestedOn(view, task, source, nodeId).stream()
                .filter(nested -> HostPaths.isUnmounted(
                        usedDirectory(nested, nodeId).orElseThrow(), search.directory(Names.of(nested), nodeId)))
                .map(nested -> new Problem(
                        new Source(source.mount(), nested, source.kind(), false), nodeId, Cause.DISAPPEARED))
                .findFirst();
    }

    private boolean lacksPath(Source source, Volume volume, String nodeId, HostPathState state) {
        if (state == HostPathState.PATH_UNKNOWN) {
            // A node with dockerd never responds, and rejects a task whose mount cannot create its source.
            boolean isSilent =
                    view.nodes().get(nodeId).filter(StockEngine::runsOn).isEmpty();
            return (source.mayCreate() ? mustExist(task, source, volume) : isSilent)
                    && VolumeLocations.inUseOn(volume, nodeId).isEmpty();
        }
        if (Sources.storage(task, volume) == HostPathUse.Storage.NETWORK
                && !search.pathId(source.name(), nodeId).equals(SharedPaths.NETWORK)) {
            return true;
        }
        Optional<VolumeLocation> location = VolumeLocations.find(volume, nodeId);
        boolean hasOtherFiles = source.kind() == MountKind.NO_DATA
                && Sources.storage(task, volume) == HostPathUse.Storage.LOCAL
                && location.filter(copy -> state == HostPathState.PATH_EMPTY
                                ? copy.getCreated() && copy.getPerNode()
                                : copy.getState() == VolumeLocation.State.OUTDATED
                                        && !VolumeLocations.records(volume).isEmpty())
                        .isPresent();
        return mustExist(task, source, volume) && (state == HostPathState.PATH_MISSING || hasOtherFiles);
    }

    /** Returns whether Skep must not create the path. The readers of a removed writer's files still need the files. */
    private static boolean mustExist(Task task, Source source, Volume volume) {
        return HostPathSurvey.use(task, volume).getProvided()
                || Sources.storage(task, volume) != HostPathUse.Storage.LOCAL && isUsed(volume)
                || source.kind() == MountKind.NO_DATA
                        && VolumeLocations.records(volume).stream()
                                .anyMatch(record -> record.containsServices(Sources.serviceName(task)));
    }

    private static boolean isUsed(Volume volume) {
        return VolumeLocations.current(volume).stream().anyMatch(VolumeLocation::hasDirectory);
    }

    private static Optional<SourceDirectory> usedDirectory(Volume volume, String nodeId) {
        return VolumeLocations.inUseOn(volume, nodeId)
                .filter(VolumeLocation::hasDirectory)
                .map(VolumeLocation::getDirectory);
    }

    /** Explains why none of the nodes can start the task, with the remedies. */
    public String explain(Collection<Problem> problems) {
        Problem problem = Collections.min(problems, Comparator.comparing(Problem::cause));
        Source source = problem.source();
        String name = ShellWords.quote(source.name());
        String node = view.nodes().get(problem.nodeId()).map(Names::of).orElse(problem.nodeId());
        if (problem.cause() == Cause.DISAPPEARED) {
            return "the data of " + source + " has disappeared on node " + node + "; "
                    + HostPaths.disappearanceAdvice(
                            name + new SourceGroup(view).serviceFlag(task, source.volume()),
                            usedDirectory(source.volume(), problem.nodeId()).orElseThrow(),
                            search.directory(source.name(), problem.nodeId()));
        }
        String note = new NestedPaths(view).describe(source.volume());
        String missing = (problems.size() == 1 ? "node " + node + " lacks" : "no suitable node has") + " the source of "
                + source + note + "; "
                + (note.isEmpty()
                        ? ""
                        : "if another node has the data, use " + new RecoveryAdvice(source.volume()).useNode() + "; ");
        if (!source.isPath()) {
            return missing + "create the volume in the engine of a suitable node, and check its driver; to start"
                    + " without the data, run \"volume update " + name + " --relocate empty\"";
        }
        if (Sources.storage(task, source.volume()) == HostPathUse.Storage.NETWORK) {
            return missing + "mount the network file system, and check that it has the path; "
                    + new RecoveryAdvice(source.volume()).startEmpty();
        }
        return missing + "copy the path to a suitable node"
                + (source.mayCreate() && source.kind() != MountKind.NO_DATA
                        ? "; " + new RecoveryAdvice(source.volume()).startEmpty()
                        : ", or create the path there");
    }
}
