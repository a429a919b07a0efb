package org.skep.api.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.regex.Pattern;

/** Recognizes the directories that several nodes share. */
public final class SharedPaths {
    /** The ID of each directory on a file system of the network. */
    public static final String NETWORK = "network";

    private static final Pattern NETWORK_TYPES = Pattern.compile(
            "nfs4?|cifs|smb3|ceph|glusterfs|gfs2|ocfs2|lustre|gpfs|beegfs|9p|virtiofs|fuse\\.(?!mergerfs).*");

    private SharedPaths() {}

    /**
     * Returns {@link #NETWORK}, or an ID that is the same only for the nodes of one machine; empty if unknown. A missing
     * path has the ID of the nearest parent that exists.
     */
    public static String identify(Path path) {
        Path existing = PathIdentity.nearestExisting(path);
        try {
            return NETWORK_TYPES.matcher(Files.getFileStore(existing).type()).matches()
                    ? NETWORK
                    : Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id"))
                                    .get(0)
                            + Files.readAttributes(existing, BasicFileAttributes.class)
                                    .fileKey();
        } catch (IOException e) {
            return "";
        }
    }
}
