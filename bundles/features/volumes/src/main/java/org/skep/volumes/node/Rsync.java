package org.skep.volumes.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.util.ChildProcess;

/** Builds rsync commands. The sender and the receiver of a move exchange data on their standard streams. */
final class Rsync {
    private static final String OPTIONS =
            "--archive --hard-links --acls --xattrs --sparse --numeric-ids --delete --modify-window=-1";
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
            exec rsync %s --super --blocking-io \\
                --rsh="sh -c 'exec 5<&0 2>&-; cat <&5 >&4 & exec cat <&3 4>&-' sh" \\
                source::volume/ "$SKEP_VOLUME/" 3<&0 4>&1 >&2 </dev/null
            """.formatted(OPTIONS);

    private static final int PARTIAL_TRANSFER = 23;
    private static final int FILES_VANISHED = 24;

    private Rsync() {}

    static ProcessBuilder sender(Path directory) {
        return command(SENDER, directory);
    }

    static ProcessBuilder receiver(Path directory) {
        return command(RECEIVER, directory);
    }

    static List<String> local(Path source, Path destination) {
        return Stream.concat(
                        Stream.of(("rsync " + OPTIONS).split(" ")),
                        Stream.of(source.toAbsolutePath() + "/", destination.toAbsolutePath() + "/"))
                .toList();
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

    static void requireInstalled() {
        requireInstalled(Objects.requireNonNullElse(System.getenv("PATH"), ""));
    }

    /** @param searchPath a list of directories, as in {@code PATH} */
    static void requireInstalled(String searchPath) {
        if (ChildProcess.find("rsync", searchPath).isEmpty()) {
            throw SkepException.state("RSYNC_MISSING", "rsync is not installed", "install the package rsync");
        }
    }
}
