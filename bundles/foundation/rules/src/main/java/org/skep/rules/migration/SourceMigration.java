package org.skep.rules.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.former.FormerCluster;
import org.skep.protocol.former.FormerNode;
import org.skep.protocol.former.FormerService;
import org.skep.protocol.volume.HostPathUse;
import org.skep.protocol.volume.Slots;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.rules.volume.MountKind;
import org.skep.rules.volume.Source;
import org.skep.rules.volume.SourceRecords;
import org.skep.rules.volume.Sources;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.Transaction;

/**
 * Creates the records of sources from the running tasks, then from the services' former records, and then from the
 * nodes' former lists of writers. A later step does not replace the result of an earlier step.
 */
final class SourceMigration {
    private record Directory(String nodeId, String hostname, FormerNode.Path path) {}

    private record Writer(Directory directory, String service, Instant since) {}

    private final Transaction tx;
    private final Map<String, List<Directory>> directoriesByPath;

    SourceMigration(Transaction tx) {
        this.tx = tx;
        directoriesByPath = Stream.concat(
                        tx.nodes().all().stream().map(node -> parse(FormerNode.parser(), node)),
                        tx.cluster().stream()
                                .flatMap(cluster ->
                                        parse(FormerCluster.parser(), cluster).getFormerHostsList().stream()))
                .flatMap(node -> node.getMountedPathsList().stream().map(path -> directory(node, path)))
                .collect(Collectors.groupingBy(
                        directory -> HostPaths.normalize(directory.path().getPath()),
                        TreeMap::new,
                        Collectors.toList()));
    }

    /** A removed node has lost its ID. */
    private static Directory directory(FormerNode node, FormerNode.Path path) {
        String hostname = node.getDescription().getHostname();
        return new Directory(node.getId().isEmpty() ? "removed-" + hostname : node.getId(), hostname, path);
    }

    static <T> T parse(Parser<T> parser, Message object) {
        try {
            return parser.parseFrom(object.toByteString());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot read the former fields of a stored object", e);
        }
    }

    void run() {
        List.copyOf(tx.tasks().all()).stream()
                .filter(task -> VolumeUse.isActive(task) && VolumeUse.isLive(task) && VolumeUse.hasStarted(task))
                .forEach(new SourceRecords(tx)::adopt);
        List.copyOf(tx.services().all()).forEach(this::addService);
        directoriesByPath.forEach(this::addDirectories);
        for (Volume volume : List.copyOf(tx.volumes().all())) {
            List<VolumeLocation> records = VolumeLocations.records(volume);
            if (!volume.getSingleNode()
                    && records.size() == 1
                    && records.get(0).getServicesMap().values().stream().allMatch(slots -> slots.getNumbersCount() == 0)
                    && !hasSeparateReplicas(volume)) {
                tx.update(volume.toBuilder().setSingleNode(true).build());
            }
        }
    }

    private boolean hasSeparateReplicas(Volume volume) {
        return new VolumeUse(tx)
                .users(volume)
                .anyMatch(user -> !new Sources(tx).isGlobal(user.task())
                        && new Sources(tx).classify(user.task(), user.mount()) == MountKind.PER_NODE);
    }

    private void addService(Service service) {
        Map<String, List<FormerService.Use>> usesBySource =
                parse(FormerService.parser(), service).getUsedSourcesList().stream()
                        .collect(Collectors.groupingBy(
                                use -> HostPaths.normalize(use.getSource()), TreeMap::new, Collectors.toList()));
        usesBySource.forEach((name, uses) -> {
            Task task = VolumeUse.sampleTask(
                    service, uses.get(0).getSlotsList().stream().findFirst().orElse(1L));
            new Sources(tx)
                    .of(task).stream()
                            .filter(source -> source.name().equals(name) && source.isRecorded())
                            .findFirst()
                            .ifPresent(source -> SourceRecords.store(tx, withUses(task, source, uses)));
        });
        // The service is not new, so a missing directory must not count as deleted on purpose.
        for (Task task : tx.tasks().ofService(service.getId())) {
            for (Source source : VolumeUse.hasStarted(task) ? new Sources(tx).of(task) : List.<Source>of()) {
                if (source.isPath() && !source.volume().getHostPath().containsUses(service.getId())) {
                    SourceRecords.store(tx, withPathUse(source.volume(), task, false));
                }
            }
        }
    }

    private Volume withUses(Task task, Source source, List<FormerService.Use> uses) {
        String service = Sources.serviceName(task);
        Volume volume = source.volume();
        boolean isBound = volume.getLocationsList().stream().anyMatch(location -> location.containsServices(service))
                || volume.getHostPath().containsUses(task.getServiceId());
        boolean isSeparate = uses.size() > 1 || uses.get(0).getSlotsCount() > 1 && source.kind() == MountKind.PER_NODE;
        for (FormerService.Use use : isBound ? List.<FormerService.Use>of() : uses) {
            if (source.isPath() || VolumeLocations.isCurrentOn(volume, use.getNodeId())) {
                VolumeLocation.Builder location = location(volume, use.getNodeId(), use.getHostname());
                location.getDirectoryBuilder();
                if (source.kind().isLocal()) {
                    location.setPerNode(false)
                            .putServices(
                                    service,
                                    Slots.newBuilder()
                                            .addAllNumbers(isSeparate ? use.getSlotsList() : List.of())
                                            .build());
                }
                volume = VolumeLocations.with(volume, location.build());
            }
        }
        return source.isPath() && !volume.getHostPath().containsUses(task.getServiceId())
                ? withPathUse(volume, task, uses.stream().allMatch(use -> wasProvided(source, use)))
                : volume;
    }

    private boolean wasProvided(Source source, FormerService.Use use) {
        return directoriesByPath.getOrDefault(source.name(), List.of()).stream()
                .filter(directory -> directory.hostname().equals(use.getHostname()))
                .map(Directory::path)
                .allMatch(path -> path.getOrigin() != FormerNode.Path.Origin.CREATED
                        || source.kind() == MountKind.NO_DATA && path.getHadFiles());
    }

    private static Volume withPathUse(Volume record, Task task, boolean provided) {
        Volume.Builder changed = record.toBuilder();
        changed.getHostPathBuilder()
                .putUses(
                        task.getServiceId(),
                        HostPathUse.newBuilder().setProvided(provided).build());
        return changed.build();
    }

    private void addDirectories(String path, List<Directory> directories) {
        Volume stored = tx.volumes().get(HostPaths.id(path)).orElseGet(() -> HostPaths.newRecord(path));
        Volume record = stored;
        for (Directory directory : directories) {
            if (directory.path().getOrigin() == FormerNode.Path.Origin.CREATED
                    && tx.nodes().get(directory.nodeId()).isPresent()) {
                record = VolumeLocations.with(
                        record,
                        location(record, directory.nodeId(), directory.hostname())
                                .setCreated(true)
                                .build());
            }
        }
        if (stored.getLocationsList().stream().allMatch(VolumeLocation::getPerNode)) {
            for (Writer writer : lastWriters(directories)) {
                Directory directory = writer.directory();
                record = VolumeLocations.with(
                        record,
                        location(record, directory.nodeId(), directory.hostname())
                                .setPerNode(false)
                                .setDirectory(SourceDirectory.getDefaultInstance())
                                .putServices(writer.service(), Slots.getDefaultInstance())
                                .build());
            }
        }
        if (!record.equals(stored)) {
            SourceRecords.store(tx, record);
        }
    }

    /** Returns the newest directory of each service name. Several results leave the choice to the operator. */
    private static Collection<Writer> lastWriters(List<Directory> directories) {
        return directories.stream()
                .flatMap(directory -> directory.path().getWritersMap().entrySet().stream()
                        .map(writer -> new Writer(directory, writer.getKey(), Times.instant(writer.getValue()))))
                // The time of a global service is the epoch.
                .filter(writer -> writer.since().isAfter(Instant.EPOCH))
                .collect(Collectors.toMap(
                        Writer::service,
                        writer -> writer,
                        BinaryOperator.maxBy(Comparator.comparing(Writer::since)),
                        TreeMap::new))
                .values();
    }

    private static VolumeLocation.Builder location(Volume record, String nodeId, String hostname) {
        return VolumeLocations.find(record, nodeId)
                .map(VolumeLocation::toBuilder)
                .orElseGet(() -> VolumeLocation.newBuilder()
                        .setNodeId(nodeId)
                        .setHostname(hostname)
                        .setPerNode(true));
    }
}
