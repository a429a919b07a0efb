package org.skep.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;

/** Reads and creates the volume objects that record host paths. */
public final class HostPaths {
    private static final String ID_PREFIX = "path-";
    private static final String DRIVER = "host-path";
    private static final Pattern REDUNDANT = Pattern.compile("/\\.(?=/|$)|/+(?=/)");

    private HostPaths() {}

    /** Removes the parts of a path that do not change the directory: repeated and trailing slashes, and single dots. */
    public static String normalize(String path) {
        String shorter = REDUNDANT.matcher(path).replaceAll("");
        return shorter.isEmpty() && !path.isEmpty() ? "/" : shorter.replaceFirst("(?<=.)/$", "");
    }

    /** The ID is also the stored name, because the store compares names regardless of case. */
    public static String id(String path) {
        return ID_PREFIX + UUID.nameUUIDFromBytes(normalize(path).getBytes(StandardCharsets.UTF_8));
    }

    public static boolean isRecordId(String volumeId) {
        return volumeId.startsWith(ID_PREFIX);
    }

    public static Volume newRecord(String path) {
        Volume.Builder record = Volume.newBuilder().setId(id(path)).setSearched(true);
        record.getHostPathBuilder().setPath(normalize(path));
        record.getSpecBuilder().getAnnotationsBuilder().setName(record.getId());
        record.getSpecBuilder().getDriverBuilder().setName(DRIVER);
        return record.build();
    }

    /** Returns false for the record of a host path. */
    public static boolean isVolume(Volume volume) {
        return !volume.hasHostPath();
    }

    /** Returns the directory of a volume that was declared with {@code o=bind}. */
    public static Optional<String> device(Driver driver) {
        return Optional.of(driver.getOptionsOrDefault("device", ""))
                .filter(path -> path.startsWith("/")
                        && !path.contains("{{")
                        && driver.getOptionsOrDefault("type", "").equals("none"))
                .map(HostPaths::normalize);
    }

    /**
     * Returns whether a source is missing, its file system is not mounted, or it is empty and is not the directory that a
     * task has used.
     */
    public static boolean hasDisappeared(SourceDirectory used, HostPathState state, SourceDirectory found) {
        return state == HostPathState.PATH_MISSING
                || isUnmounted(used, found)
                || state == HostPathState.PATH_EMPTY
                        && !hasStayedEmpty(used, found)
                        && (differ(used.getInode(), found.getInode())
                                || differ(used.getMountPoint(), found.getMountPoint()));
    }

    /**
     * A copy of a directory keeps the modification time, which each new file would have changed. rsync and some archive
     * formats keep only the second.
     */
    private static boolean hasStayedEmpty(SourceDirectory used, SourceDirectory found) {
        return used.hasEmptySince()
                && found.getEmptySince().getSeconds() == used.getEmptySince().getSeconds();
    }

    /** Returns whether the source has disappeared from a file system that is still mounted. */
    public static boolean isDeleted(SourceDirectory used, HostPathState state, SourceDirectory found) {
        return hasDisappeared(used, state, found) && !isUnmounted(used, found);
    }

    /** Compares mount points, because device numbers can change at a boot. Data may move to a newly mounted disk. */
    public static boolean isUnmounted(SourceDirectory used, SourceDirectory found) {
        return differ(used.getMountPoint(), found.getMountPoint())
                && used.getMountPoint().startsWith(found.getMountPoint().replaceFirst("/?$", "/"));
    }

    private static boolean differ(String used, String found) {
        return !used.isEmpty() && !found.isEmpty() && !used.equals(found);
    }

    /** @param arguments select the source in {@code volume update} */
    public static String disappearanceAdvice(String arguments, SourceDirectory used, SourceDirectory found) {
        return (isUnmounted(used, found) ? "mount the file system at " + used.getMountPoint() : "put the data back")
                + "; to use the files that a node has, run \"volume update " + arguments
                + " --use-node NODE\"; to start without the data, use --start-empty instead";
    }
}
