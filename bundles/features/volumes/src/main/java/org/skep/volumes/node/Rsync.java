package org.skep.volumes.node;

import java.nio.file.Path;
import org.skep.api.SkepException;
import org.skep.api.check.Program;

/** Builds the two rsync commands of a copy. Each command exchanges data with the other on its standard streams. */
final class Rsync {
    /**
     * The sender is a read-only rsync daemon, so that the other node cannot choose the directory. As root, the daemon
     * also changes its root directory, so that a running task cannot lead it out of the volume with a symbolic link. The
     * configuration is not written to a file, because the disk may be full.
     */
    private static final String SENDER = """
            if [ "$(id -u)" = 0 ]; then root=yes owner='uid = 0
            gid = 0'; else root=no owner=; fi
            exec rsync --server --daemon --config=/dev/fd/3 . 3<<CONFIG
            log file = /dev/null
            reverse lookup = no
            [volume]
            path = %SKEP_VOLUME%
            use chroot = $root
            $owner
            numeric ids = yes
            munge symlinks = no
            CONFIG
            """;

    /** The "remote shell" connects rsync to the standard streams of the script. Without blocking I/O, cat fails when rsync is slow. */
    private static final String RECEIVER = """
            exec rsync --archive --hard-links --acls --xattrs --sparse --numeric-ids --super --delete \\
                --modify-window=-1 --blocking-io \\
                --rsh="sh -c 'exec 5<&0 2>&-; cat <&5 >&4 & exec cat <&3 4>&-' sh" \\
                source::volume/ "$SKEP_VOLUME/" 3<&0 4>&1 >&2 </dev/null
            """;

    private static final int PARTIAL_TRANSFER = 23;
    private static final int FILES_VANISHED = 24;

    private Rsync() {}

    static ProcessBuilder sender(Path directory) {
        return command(SENDER, directory);
    }

    static ProcessBuilder receiver(Path directory) {
        return command(RECEIVER, directory);
    }

    private static ProcessBuilder command(String script, Path directory) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
        builder.environment().put("SKEP_VOLUME", directory.toAbsolutePath().toString());
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    /** @param last whether the tasks are stopped; before that, files may change while they are read */
    static boolean succeeded(int status, boolean last) {
        return status == 0 || !last && (status == PARTIAL_TRANSFER || status == FILES_VANISHED);
    }

    /** @param searchPath a list of directories, as in {@code PATH} */
    static void requireInstalled(String searchPath) {
        if (Program.find("rsync", searchPath).isEmpty()) {
            throw SkepException.state("RSYNC_MISSING", "rsync is not installed", "install the package rsync");
        }
    }
}
