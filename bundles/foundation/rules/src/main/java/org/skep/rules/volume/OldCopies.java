package org.skep.rules.volume;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.util.Sha256;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.HostPaths;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.KeptVolume;
import org.skep.protocol.volume.OldCopy;
import org.skep.protocol.volume.OldCopy.Reason;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds the volumes that no task uses or waits for. Only the nodes can report which of them have files. */
public record OldCopies(View view) {
    public static final String COMMANDS = "\"old-copy ls\" lists the old copies, and \"old-copy rm\" deletes them";

    /** An aborted canary is newer than the task that serves its slot. */
    public static final Comparator<Task> CURRENT_TASK_LAST = Comparator.comparing(VolumeUse::isActive)
            .thenComparing(Task::getResting)
            .thenComparing(LogPosition.OLDEST_TASK_FIRST);

    private static final int ID_BYTES = 6;
    private static final TableIndex<Node> BY_SERVICE =
            TableIndex.of(node -> node.getDescription().getKeptVolumesList().stream()
                    .map(KeptVolume::getServiceId)
                    .distinct());

    public List<OldCopy> all() {
        return view.nodes().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .flatMap(node -> onNode(node).stream())
                .toList();
    }

    public List<OldCopy> onNode(Node node) {
        Stream<OldCopy> named = view.volumes()
                .by(VolumeIndexes.BY_NODE)
                .get(node.getId())
                .filter(volume -> isOldOn(volume, node.getId()))
                .map(volume -> copy(node, describe(volume), Reason.REPLACED));
        return Stream.concat(named, kept(node)).toList();
    }

    /** Returns the old copies that the node itself records, oldest first. */
    public Stream<OldCopy> kept(Node node) {
        return node.getDescription().getKeptVolumesList().stream()
                .flatMap(volume -> findReason(node, volume).map(reason -> copy(node, volume, reason)).stream());
    }

    /** Returns whether the node has data of the named volume that Skep neither uses nor deletes. */
    public static boolean isOldOn(Volume volume, String nodeId) {
        return HostPaths.isVolume(volume)
                && VolumeLocations.isTracked(volume)
                && VolumeLocations.find(volume, nodeId)
                        .filter(copy -> copy.getState() != VolumeLocation.State.CURRENT
                                && !DeletionRules.isDisposable(copy)
                                // Several nodes may mount the same data from a device or a plug-in.
                                && copy.getData().getDriver().isEmpty())
                        .isPresent();
    }

    /** Returns whether the node can set an old copy aside. */
    public static boolean canRename(Node node) {
        return node.getDescription().getFeatureLevel() >= FeatureLevel.OLD_COPIES;
    }

    /** Returns whether the node has data of the volume that a move or a restore can neither overwrite nor set aside. */
    public static boolean isInTheWay(Volume volume, Node node) {
        return VolumeLocations.find(volume, node.getId())
                        .filter(copy -> !DeletionRules.isDisposable(copy))
                        .isPresent()
                && !(isOldOn(volume, node.getId()) && canRename(node));
    }

    /** Describes the data of a named volume, with the first service that mounts the volume. */
    public KeptVolume describe(Volume volume) {
        KeptVolume.Builder described =
                KeptVolume.newBuilder().setName(Names.of(volume)).setFormerName(Names.of(volume));
        new VolumeUse(view)
                .users(volume)
                .findFirst()
                .ifPresent(user -> described
                        .setService(Sources.serviceName(user.task()))
                        .setTarget(user.mount().getTarget()));
        return described.build();
    }

    private static OldCopy copy(Node node, KeptVolume volume, Reason reason) {
        byte[] digest =
                Sha256.newDigest().digest((node.getId() + "/" + volume.getName()).getBytes(StandardCharsets.UTF_8));
        return OldCopy.newBuilder()
                .setId(HexFormat.of().formatHex(digest, 0, ID_BYTES))
                .setNodeId(node.getId())
                .setHostname(Names.of(node))
                .setVolume(volume)
                .setReason(reason)
                .build();
    }

    /** Returns empty while the replica uses the volume, or may use the volume at its next start. */
    private Optional<Reason> findReason(Node node, KeptVolume volume) {
        if (view.volumes().named(volume.getName()).isPresent()) {
            // A service mounts the volume by its name.
            return Optional.empty();
        }
        if (!volume.getFormerName().isEmpty()) {
            return Optional.of(Reason.REPLACED);
        }
        if (view.tasks().onNode(node.getId()).stream()
                .filter(task -> VolumeUse.isLive(task)
                        && task.getServiceId().equals(volume.getServiceId())
                        && task.getSlot() == volume.getSlot())
                .anyMatch(task -> !task.getStatus().getReportsAnonymousVolumes()
                        || find(task, volume)
                                .filter(used -> isSame(used, volume) && !used.getUnused())
                                .isPresent())) {
            return Optional.empty();
        }
        if (view.services().get(volume.getServiceId()).isEmpty()) {
            return Optional.of(Reason.SERVICE_REMOVED);
        }
        if (volume.getRenewed()) {
            return Optional.of(Reason.RENEWED);
        }
        return view.tasks().inSlot(volume.getServiceId(), volume.getSlot()).stream()
                .filter(task -> task.getDesiredState() != TaskState.REMOVE && !PreStartSteps.isStep(task))
                .filter(task -> task.getSlot() != 0 || task.getNodeId().equals(node.getId()))
                .max(CURRENT_TASK_LAST)
                .map(newest -> findReason(node, volume, newest))
                .orElse(Optional.of(Reason.SCALED_DOWN));
    }

    private static Optional<Reason> findReason(Node node, KeptVolume volume, Task newest) {
        if (!newest.getNodeId().equals(node.getId())) {
            return Optional.of(Reason.MOVED).filter(_ -> VolumeUse.hasStarted(newest));
        }
        return find(newest, volume)
                .filter(used -> used.getUnused()
                        || !isSame(used, volume)
                                && VolumeUse.hasStarted(newest)
                                && (VolumeUse.isActive(newest) || newest.getResting()))
                .map(used -> isSame(used, volume) ? Reason.NOT_MOUNTED : Reason.RENEWED);
    }

    private static Optional<AnonymousVolume> find(Task task, KeptVolume volume) {
        return task.getStatus().getAnonymousVolumesList().stream()
                .filter(used -> used.getTarget().equals(volume.getTarget()))
                .findFirst();
    }

    /** A status from version 0.7.0 has no names. */
    private static boolean isSame(AnonymousVolume used, KeptVolume volume) {
        return used.getName().isEmpty() || used.getName().equals(volume.getName());
    }

    /** Returns a phrase such as {@code volume data} or {@code service db}. */
    public static String describeOwner(OldCopy copy) {
        KeptVolume volume = copy.getVolume();
        return volume.getFormerName().isEmpty() ? "service " + volume.getService() : "volume " + volume.getFormerName();
    }

    public static boolean expires(OldCopy copy) {
        return (copy.getReason() == Reason.RENEWED || copy.getReason() == Reason.SERVICE_REMOVED)
                && !copy.getVolume().getNamed();
    }

    /** Returns the node with the anonymous volume that the task's replica has used last. */
    public Optional<String> findNodeOfReplica(Task task) {
        return view.nodes()
                .by(BY_SERVICE)
                .get(task.getServiceId())
                .flatMap(node -> ofService(node, task.getServiceId())
                        .filter(volume -> volume.getSlot() == task.getSlot())
                        .map(volume -> Map.entry(node.getId(), volume.getTaskIndex())))
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /** Returns the warning for a service whose last change has removed replicas with anonymous volumes. */
    public Optional<String> describeScaleDown(Service service) {
        long replicas = service.getSpec().getReplicated().getReplicas();
        long before = service.getPreviousSpec().getReplicated().getReplicas();
        boolean leavesCopies = replicas < before
                && !service.getSpec().getReplicated().getResting()
                && view.nodes()
                        .by(BY_SERVICE)
                        .get(service.getId())
                        .flatMap(node -> ofService(node, service.getId()))
                        .anyMatch(volume -> volume.getSlot() > replicas && volume.getSlot() <= before);
        return Optional.of("the files in the anonymous volumes of the removed replicas of service " + Names.of(service)
                        + " stay as old copies until the replicas return; " + COMMANDS)
                .filter(_ -> leavesCopies);
    }

    /** Returns the warning for the removal of a service with these tasks. */
    public static Optional<String> describeRemoval(String service, Stream<Task> tasks) {
        return Optional.of("the files in the anonymous volumes of service " + service + " stay as old copies for "
                        + VolumeLocations.OLD_COPY_EXPIRY.toDays() + " days; " + COMMANDS)
                .filter(_ -> tasks.flatMap(task -> task.getStatus().getAnonymousVolumesList().stream())
                        // A node with version 0.7.0 reports no names, and keeps no copies.
                        .anyMatch(volume ->
                                !volume.getRenewed() && !volume.getName().isEmpty()));
    }

    /** Returns a sentence about the old copies that have the volume's name. */
    public static Optional<String> describeLeft(Volume volume) {
        return volume.getLocationsList().stream()
                .filter(copy -> isOldOn(volume, copy.getNodeId()))
                .map(VolumeLocations::nodeName)
                .reduce((first, next) -> first + ", " + next)
                .map(nodes ->
                        "The earlier data of volume " + Names.of(volume) + " stays on " + nodes + "; " + COMMANDS);
    }

    /** Returns the anonymous volumes at a target that the service's replicas may get again, with their nodes' IDs. */
    public Stream<Map.Entry<String, KeptVolume>> findVolumes(Service service, String target) {
        return view.nodes()
                .by(BY_SERVICE)
                .get(service.getId())
                .flatMap(node -> ofService(node, service.getId())
                        .filter(volume -> volume.getTarget().equals(target))
                        .map(volume -> Map.entry(node.getId(), volume)));
    }

    private static Stream<KeptVolume> ofService(Node node, String serviceId) {
        return node.getDescription().getKeptVolumesList().stream()
                .filter(volume -> volume.getServiceId().equals(serviceId) && !volume.getRenewed());
    }
}
