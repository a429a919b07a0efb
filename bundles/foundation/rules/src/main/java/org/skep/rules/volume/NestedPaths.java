package org.skep.rules.volume;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.protocol.BindMounts;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Finds the records and the users of a host path's parents and subdirectories, which have some of the same files. */
public record NestedPaths(View view) {
    private static final int MAX_NAMED_PATHS = 3;
    private static final String AT = "at ";
    private static final String BELOW = "below ";
    private static final TableIndex<Service> SERVICES =
            TableIndex.of(service -> mounts(service).map(NestedPaths::path).flatMap(NestedPaths::keys));
    private static final TableIndex<Volume> RECORDS =
            TableIndex.of(volume -> volume.hasHostPath() ? keys(Names.of(volume)) : Stream.empty());

    /** Returns nothing for a volume. */
    Stream<VolumeUse.User> users(Volume record) {
        String path = Names.of(record);
        return nestedKeys(record)
                .flatMap(view.services().by(SERVICES)::get)
                .flatMap(service -> mounts(service)
                        .filter(mount -> path(mount).startsWith(path + "/") || path.startsWith(path(mount) + "/"))
                        .map(mount -> new VolumeUse.User(VolumeUse.sampleTask(service, 1), mount)));
    }

    /** Returns all records, including the records of readers and of removed services. */
    public Stream<Volume> records(Volume record) {
        return nestedKeys(record).flatMap(view.volumes().by(RECORDS)::get);
    }

    /** Returns the records that a path without its own record joins. */
    public List<Volume> writtenRecords(Volume record) {
        return records(record).filter(NestedPaths::isWritten).toList();
    }

    /** Returns whether the host path has data that a service has written, and has required on one node. */
    static boolean isWritten(Volume record) {
        return record.hasHostPath()
                && record.getSpec().getRelocate() != RelocatePolicy.EMPTY
                && singleLocations(record).stream()
                        .flatMap(location -> location.getServicesMap().keySet().stream())
                        .anyMatch(name ->
                                !record.getHostPath().getPassiveServicesList().contains(name));
    }

    /** Returns a note for a message about the path; an empty text if no other record applies. */
    public String describe(Volume record) {
        List<String> paths = writtenRecords(record).stream()
                .map(Names::of)
                .sorted()
                .limit(MAX_NAMED_PATHS)
                .toList();
        return paths.isEmpty() ? "" : " (which shares files with " + String.join(", ", paths) + ")";
    }

    /** Returns the locations of these records, except on the nodes that a command has taken one of the paths off. */
    List<VolumeLocation> locations(Volume record) {
        return writtenRecords(record).stream()
                .flatMap(other -> singleLocations(other).stream())
                .filter(location -> !location.getUnconfirmed())
                .toList();
    }

    /** Leaves out the copies of a source that is separate on each node. */
    public static List<VolumeLocation> singleLocations(Volume record) {
        return VolumeLocations.records(record).stream()
                .filter(location ->
                        location.getServicesMap().values().stream().noneMatch(slots -> slots.getNumbersCount() > 0))
                .toList();
    }

    private static Stream<String> keys(String path) {
        return Stream.concat(Stream.of(AT + path), parents(path).map(BELOW::concat));
    }

    private static Stream<String> nestedKeys(Volume record) {
        String path = Names.of(record);
        return record.hasHostPath()
                ? Stream.concat(Stream.of(BELOW + path), parents(path).map(AT::concat))
                : Stream.empty();
    }

    private static Stream<Mount> mounts(Service service) {
        return service.getSpec().getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.BIND
                        && !VolumeUse.isTemplate(mount)
                        && !BindMounts.isSystemPath(mount.getSource()));
    }

    private static String path(Mount mount) {
        return HostPaths.normalize(mount.getSource());
    }

    private static Stream<String> parents(String path) {
        return IntStream.range(1, path.length())
                .filter(index -> path.charAt(index) == '/')
                .mapToObj(index -> path.substring(0, index));
    }
}
