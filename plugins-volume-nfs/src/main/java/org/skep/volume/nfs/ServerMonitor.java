package org.skep.volume.nfs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.SkepException;
import org.skep.api.mount.MountedVolumes;
import org.skep.api.util.ChildProcess;

/** Detects servers that do not respond. Only child processes access the mounts, because a call can block. */
final class ServerMonitor {

    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** @param since the start of the first probe after the last success, from {@link System#nanoTime} */
    private record Probe(Process process, long since, boolean afterError) {}

    private record PendingMount(String source, String volume, long since) {}

    private final MountedVolumes volumes;
    private final Map<String, Probe> probesBySource = new HashMap<>();
    private final Set<PendingMount> pending = ConcurrentHashMap.newKeySet();
    private boolean closed;

    ServerMonitor(MountedVolumes volumes) {
        this.volumes = volumes;
    }

    interface Mount {
        Path run() throws InterruptedException;
    }

    /**
     * Runs a mount, and waits until the server responds. The volume may have been mounted for another task, and the
     * daemon or the engine would then block in a call that cannot be interrupted.
     */
    Path await(String source, String volume, Mount mount) throws InterruptedException {
        PendingMount entry = new PendingMount(source, volume, System.nanoTime());
        pending.add(entry);
        try {
            Path directory = mount.run();
            Process probe = startProbe(directory);
            try {
                probe.waitFor();
            } finally {
                probe.destroyForcibly();
            }
            return directory;
        } finally {
            pending.remove(entry);
        }
    }

    /** Starts the next probes, and returns the problems by volume name. */
    synchronized Map<String, String> poll() {
        Map<String, String> problems = new HashMap<>();
        Map<String, Probe> previous = new HashMap<>(probesBySource);
        probesBySource.clear();
        for (MountedVolumes.Use use : closed ? List.<MountedVolumes.Use>of() : volumes.inUse()) {
            Probe probe = probesBySource.computeIfAbsent(
                    use.source(), source -> next(previous.remove(source), use.directory()));
            if (isOverdue(probe.since())) {
                problems.put(use.volume(), describe(use.source(), probe.afterError()));
            }
        }
        previous.values().forEach(unused -> unused.process().destroyForcibly());
        pending.stream()
                .filter(mount -> isOverdue(mount.since()))
                .forEach(mount -> problems.put(mount.volume(), describe(mount.source(), /* error= */ false)));
        return problems;
    }

    synchronized void close() {
        closed = true;
        probesBySource.values().forEach(probe -> probe.process().destroyForcibly());
    }

    private static Probe next(Probe last, Path directory) {
        if (last != null && last.process().isAlive()) {
            return last;
        }
        boolean failed = last != null && last.process().exitValue() != 0;
        return new Probe(startProbe(directory), failed ? last.since() : System.nanoTime(), failed);
    }

    /** The kernel never answers {@code statfs} from its cache. */
    private static Process startProbe(Path directory) {
        try {
            return ChildProcess.start(new ProcessBuilder("stat", "-f", directory.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD));
        } catch (IOException e) {
            throw SkepException.resource("VOLUME_FAILED", "cannot check " + directory + ": " + e.getMessage(), "", e);
        }
    }

    private static boolean isOverdue(long since) {
        return System.nanoTime() - since > TIMEOUT.toNanos();
    }

    private static String describe(String source, boolean error) {
        return "NFS server " + source.replaceFirst(":/", error ? " fails requests for /" : " does not respond for /");
    }
}
