package org.skep.rules.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.CoveredDirectories;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.OldCopies;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * A change that gives a mount a source which may not exist yet. The guarantee is that a mount with data does not switch
 * to an empty source by accident.
 *
 * @param to a path or the name of a volume; empty for an anonymous volume
 * @param needsFiles whether an empty volume of that name may be left from another service's mount
 */
public record SourceSwitch(String service, String target, Present from, String to, boolean needsFiles) {
    /**
     * The source that the mount has had.
     *
     * @param name empty if the nodes cannot report on the source
     */
    public record Present(String description, String name, List<String> nodeIds) {
        static Present of(Source source) {
            return new Present(
                    source.toString(),
                    VolumeLocations.hasDriverData(source.volume()) ? "" : source.name(),
                    VolumeLocations.inUse(source.volume()).stream()
                            .map(VolumeLocation::getNodeId)
                            .toList());
        }

        /** Without a report, the source counts as having data. */
        boolean hasData(MountSearch search) {
            return nodeIds.stream()
                    .map(id -> search.state(name, id))
                    .anyMatch(state -> state == HostPathState.PATH_PRESENT || state == HostPathState.PATH_UNKNOWN);
        }
    }

    /**
     * @param view has the state after the change
     * @param createdVolumeIds the volumes that the change has created
     */
    public static Stream<SourceSwitch> find(View view, Service before, Service after, Set<String> createdVolumeIds) {
        Task next = VolumeUse.sampleTask(after, 1);
        VolumeUse use = new VolumeUse(view);
        return next.getSpec().getContainer().getMountsList().stream()
                .filter(mount -> (mount.getType() == Mount.Type.VOLUME || mount.getType() == Mount.Type.BIND)
                        && VolumeUse.isStable(mount))
                .flatMap(mount -> {
                    Optional<Volume> source = use.record(next, mount);
                    String name = source.map(Names::of)
                            .or(() -> use.name(next, mount))
                            .orElse("");
                    // "compose up --renew-anon-volumes" asks for an empty volume.
                    Optional<Volume> known = source.filter(
                            volume -> HostPaths.isVolume(volume) && !createdVolumeIds.contains(volume.getId()));
                    boolean exists = name.isEmpty() && generation(after) > generation(before)
                            || known.filter(volume -> !volume.getImplicit() || volume.getWritten())
                                    .isPresent();
                    String target = HostPaths.normalize(mount.getTarget());
                    return exists
                            ? Stream.empty()
                            : present(view, before, next, target, name)
                                    .map(from ->
                                            new SourceSwitch(Names.of(after), target, from, name, known.isPresent()));
                });
    }

    /** Finds the targets of the image's {@code VOLUME} at which a file no longer mounts a source. */
    public static Stream<SourceSwitch> findOmitted(View view, Service before, Service after) {
        Task next = VolumeUse.sampleTask(after, 1);
        return writable(view, VolumeUse.sampleTask(before, 1))
                .filter(source -> source.volume()
                                .getCoveredOrDefault(Names.of(before), CoveredDirectories.getDefaultInstance())
                                .getReplacesImageVolume()
                        && next.getSpec().getContainer().getMountsList().stream()
                                .noneMatch(mount -> succeeds(view, next, mount, source)))
                .map(source ->
                        new SourceSwitch(Names.of(after), source.mount().getTarget(), Present.of(source), "", false));
    }

    /** A source that moves to a parent of its target shows a subdirectory in place of its files. */
    private static boolean succeeds(View view, Task task, Mount mount, Source old) {
        boolean isSameDirectory = new VolumeUse(view)
                        .record(task, mount)
                        .filter(old.volume()::equals)
                        .isPresent()
                && mount.getVolumeOptions()
                        .getSubpath()
                        .equals(old.mount().getVolumeOptions().getSubpath());
        return covers(mount.getTarget(), old.mount().getTarget())
                && (!isSameDirectory || covers(old.mount().getTarget(), mount.getTarget()));
    }

    private static Stream<Source> writable(View view, Task task) {
        return new Sources(view)
                .of(task).stream().filter(source -> !source.mount().getReadonly() && !source.mayStartEmpty());
    }

    private static boolean covers(String target, String other) {
        return (HostPaths.normalize(other) + "/").startsWith(HostPaths.normalize(target) + "/");
    }

    private static long generation(Service service) {
        return ContainerLabels.volumeGeneration(
                service.getSpec().getTask().getContainer().getLabelsMap());
    }

    /** Returns nothing if the service has the new source at the target already. */
    private static Stream<Present> present(View view, Service service, Task next, String target, String newName) {
        List<Task> tasks = SpecsInUse.required(service)
                .map(spec -> VolumeUse.sampleTask(service, 1).toBuilder()
                        .setSpec(spec.getTask())
                        .build())
                .toList();
        // The mount may also move to a parent or a subdirectory of its target.
        Stream<Present> named = tasks.stream()
                .flatMap(task -> writable(view, task))
                .filter(source -> !source.name().equals(newName)
                        && (HostPaths.normalize(source.mount().getTarget()).equals(target)
                                || (covers(target, source.mount().getTarget())
                                                || covers(source.mount().getTarget(), target))
                                        && !new VolumeUse(view).uses(next, source.volume())))
                .map(Present::of);
        List<Present> anonymous = Stream.concat(
                        view.tasks().allOfService(service.getId()).stream()
                                .filter(VolumeUse::isLive)
                                .flatMap(task -> anonymousVolumes(task, target)
                                        .map(volume -> Map.entry(task.getNodeId(), volume.getName()))),
                        new OldCopies(view)
                                .findVolumes(service, target)
                                .map(kept ->
                                        Map.entry(kept.getKey(), kept.getValue().getName())))
                .distinct()
                .map(volume -> new Present("an anonymous volume", volume.getValue(), List.of(volume.getKey())))
                .toList();
        boolean returnsToAnonymous = newName.isEmpty() && !anonymous.isEmpty();
        boolean hasSource = tasks.getLast().getSpec().getContainer().getMountsList().stream()
                .anyMatch(mount -> HostPaths.normalize(mount.getTarget()).equals(target)
                        && !mount.getSource().isEmpty());
        boolean isUnchanged = tasks.getLast().getSpec().getContainer().getMountsList().stream()
                .filter(mount -> HostPaths.normalize(mount.getTarget()).equals(target))
                .anyMatch(mount -> new VolumeUse(view)
                        .record(tasks.getLast(), mount)
                        .map(Names::of)
                        .orElse(mount.getSource())
                        .equals(newName));
        return isUnchanged || returnsToAnonymous
                ? Stream.empty()
                : Stream.concat(named, anonymous.stream().filter(_ -> !hasSource));
    }

    private static Stream<AnonymousVolume> anonymousVolumes(Task task, String target) {
        return task.getStatus().getAnonymousVolumesList().stream()
                .filter(volume -> volume.getTarget().equals(target) && !volume.getRenewed());
    }

    /** Returns the names that the search must include. */
    public Stream<String> names() {
        return Stream.of(from.name(), to).filter(name -> !name.isEmpty());
    }

    /** Returns whether the present source has data, and no node has the new source. */
    public boolean abandonsData(MountSearch search, View view) {
        return from.hasData(search)
                && view.nodes().all().stream()
                        .map(node -> search.state(to, node.getId()))
                        .noneMatch(state -> state == HostPathState.PATH_PRESENT
                                || state == HostPathState.PATH_EMPTY && !needsFiles);
    }

    public SkepException error() {
        boolean isPath = to.startsWith("/");
        String source = to.isEmpty()
                ? "a new, empty directory"
                : (isPath ? "the path " : "volume ")
                        + to
                        + (needsFiles ? ", which has no data" : ", which does not exist yet");
        String create = isPath
                ? "create the path on the node first"
                : "run \"volume create " + ShellWords.quote(to) + "\" first";
        return SkepException.state(
                "EMPTY_SOURCE",
                "service " + service + " would start without its data: " + target + " switches from "
                        + from.description() + " to " + source,
                "keep the source; to start empty, "
                        + (to.isEmpty() ? "remove the mount with \"service update --mount-rm\" first" : create)
                        + ", or deploy with --start-empty");
    }
}
