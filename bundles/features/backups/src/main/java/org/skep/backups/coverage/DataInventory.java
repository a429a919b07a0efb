package org.skep.backups.coverage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Finds the data of a swarm that a backup includes, and the data that a backup cannot include. */
public record DataInventory(View view) {

    private static final Pattern DATABASE = Pattern.compile(
            "postgres|postgis|pgvector|pgdata|timescale|mysql|mariadb|percona|mongo|mssql|cockroach|clickhouse|cassandra|couchdb|influxdb|elasticsearch|opensearch|neo4j|etcd|sqlite");

    public record Uncovered(String name, String reason) {}

    public Stream<Volume> volumes() {
        return view.volumes().all().stream()
                .filter(volume -> HostPaths.isVolume(volume) && !volume.getPendingDelete())
                .sorted(Comparator.comparing(Names::of));
    }

    public List<Volume> included() {
        return volumes()
                .filter(volume ->
                        hasLocalData(volume) && !volume.getSpec().getBackup().getExclude())
                .toList();
    }

    public static boolean hasLocalData(Volume volume) {
        return VolumeLocations.isTracked(volume)
                && (volume.hasPendingRestore()
                        || !VolumeLocations.current(volume).isEmpty());
    }

    /** Returns whether the volume's data is in storage that Skep does not manage. */
    public boolean isExternal(Volume volume) {
        return !VolumeLocations.isTracked(volume)
                && hasData(Mount.newBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource(Names.of(volume))
                        .build());
    }

    /** Returns whether a mount has external storage but no volume object, as with a templated name. */
    public boolean isUnrecordedExternal(Mount mount) {
        return !VolumeLocations.isTracked(mount.getVolumeOptions().getDriverConfig())
                && view.volumes().named(mount.getSource()).isEmpty()
                && hasData(mount);
    }

    /** A restored service also needs the files that its tasks only read. */
    private boolean hasData(Mount mount) {
        return new Sources(view)
                        .classify(
                                Task.getDefaultInstance(),
                                mount.toBuilder().clearReadonly().build())
                != MountKind.NO_DATA;
    }

    public List<Service> servicesOf(Volume volume) {
        return view.services().all().stream()
                .filter(service -> new VolumeUse(view).isMountedBy(service, volume)
                        || volume.getRestoredForList().contains(Names.of(service)))
                .toList();
    }

    public List<Uncovered> uncovered() {
        List<Uncovered> uncovered = new ArrayList<>();
        for (Volume volume : volumes().toList()) {
            String name = "volume " + Names.of(volume);
            if (isExternal(volume)) {
                uncovered.add(new Uncovered(name, "Skep does not manage the storage"));
            } else if (volume.getSpec().getBackup().getExclude()) {
                uncovered.add(new Uncovered(name, "the volume is excluded"));
            } else if (VolumeLocations.isTracked(volume) && !hasLocalData(volume)) {
                uncovered.add(new Uncovered(name, "no task has used the volume"));
            }
        }
        Set<String> localImages = view.nodes().all().stream()
                .flatMap(node -> node.getDescription().getLocalImagesList().stream())
                .collect(Collectors.toSet());
        Map<String, Set<String>> servicesByData = new TreeMap<>();
        for (Service service : view.services().all()) {
            // During an update, tasks have the mounts of earlier specifications.
            Stream.concat(
                            Stream.of(service.getSpec().getTask()),
                            view.tasks().ofService(service.getId()).stream()
                                    .filter(VolumeUse::isLive)
                                    .map(Task::getSpec))
                    .flatMap(spec -> uncoveredData(spec.getContainer(), localImages).stream())
                    .forEach(data -> servicesByData
                            .computeIfAbsent(data, key -> new TreeSet<>())
                            .add(Names.of(service)));
        }
        for (Task task : view.tasks().all()) {
            Stream.concat(unlistedVolumes(task).map(name -> "unlisted volume " + name), anonymousVolumes(task))
                    .forEach(data -> servicesByData
                            .computeIfAbsent(data, key -> new TreeSet<>())
                            .add(task.getServiceAnnotations().getName()));
        }
        uncovered.addAll(usedBy(servicesByData));
        return uncovered;
    }

    /** Only the task's status has the volumes that the image declares. */
    private static Stream<String> anonymousVolumes(Task task) {
        return task.getStatus().getAnonymousVolumesList().stream()
                .filter(volume -> !volume.getUnused() && VolumeUse.isLive(task) && VolumeUse.isActive(task))
                .map(volume -> "anonymous volume " + volume.getTarget());
    }

    /** A running task's volume has no object if the store is full, or has the name in another case. */
    private Stream<String> unlistedVolumes(Task task) {
        VolumeUse use = new VolumeUse(view);
        return VolumeUse.mounts(task.getSpec()).stream()
                .filter(mount -> task.getStatus().getState() == TaskState.RUNNING
                        && VolumeLocations.isTracked(mount.getVolumeOptions().getDriverConfig())
                        && use.volume(task, mount).isEmpty())
                .flatMap(mount -> use.name(task, mount).stream())
                .map(name -> view.volumes()
                        .named(name)
                        .map(other -> name + " (differs from volume " + Names.of(other) + " only in case)")
                        .orElse(name));
    }

    private static List<Uncovered> usedBy(Map<String, Set<String>> servicesByData) {
        return servicesByData.entrySet().stream()
                .map(data -> new Uncovered(
                        data.getKey(),
                        (data.getValue().size() == 1 ? "used by service " : "used by services ")
                                + String.join(", ", data.getValue())))
                .toList();
    }

    private List<String> uncoveredData(ContainerSpec container, Set<String> localImages) {
        List<String> data = new ArrayList<>();
        for (Mount mount : container.getMountsList()) {
            if (mount.getType() == Mount.Type.BIND && hasData(mount)) {
                data.add("bind mount " + mount.getSource());
            } else if (mount.getType() == Mount.Type.VOLUME && !VolumeUse.isNamed(mount)) {
                data.add("anonymous volume " + mount.getTarget().replaceFirst("/+$", ""));
            } else if (isUnrecordedExternal(mount)) {
                data.add("external volume " + mount.getSource());
            }
        }
        if (localImages.contains(container.getImage())
                && SwarmImageName.of(container.getImage()).isEmpty()) {
            data.add("node-local image " + container.getImage());
        }
        return data;
    }

    /** Returns a warning if the volume looks like a database whose files are saved while they change. */
    public Optional<String> databaseWarning(Volume volume) {
        VolumeBackupPolicy policy = volume.getSpec().getBackup();
        String name = Names.of(volume);
        boolean unsafe = policy.getMode() == VolumeBackupPolicy.Mode.LIVE
                && policy.getBeforeCount() == 0
                && servicesOf(volume).stream()
                        .map(service -> service.getSpec().getTask().getContainer())
                        .flatMap(container -> container.getMountsList().stream()
                                .filter(mount -> !mount.getReadonly()
                                        && (mount.getSource().equals(name) || VolumeUse.isTemplate(mount)))
                                .map(mount -> container.getImage() + " " + mount.getTarget()))
                        .anyMatch(DATABASE.asPredicate());
        return unsafe
                ? Optional.of("volume " + name
                        + " looks like a database, and a copy of changing files may be unusable; run \"volume update "
                        + name + " --backup-mode pause\", or set a dump command with --backup-before")
                : Optional.empty();
    }
}
