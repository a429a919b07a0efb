package org.skep.runtime.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the processes of a session (see {@code setsid}). That requires a pass over all processes of the host, so the
 * tasks of one sample share a pass.
 */
final class SessionIndex {

    static final int SESSION_FIELD = 3;
    static final Duration MAX_AGE = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(SessionIndex.class);

    private final Path proc;
    private final LongSupplier nanoClock;
    private final Map<String, List<Path>> processesBySession = new HashMap<>();
    private long readAt;

    SessionIndex(Path proc, LongSupplier nanoClock) {
        this.proc = proc;
        this.nanoClock = nanoClock;
    }

    /** Returns directories of {@code /proc}. A process in the result may have exited. */
    synchronized List<Path> processesOf(String sessionId) {
        if (!processesBySession.containsKey(sessionId) || nanoClock.getAsLong() - readAt > MAX_AGE.toNanos()) {
            read();
        }
        return List.copyOf(processesBySession.getOrDefault(sessionId, List.of()));
    }

    private void read() {
        processesBySession.clear();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            processes.forEach(this::add);
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", proc, e.toString());
        }
        readAt = nanoClock.getAsLong();
    }

    private void add(Path process) {
        try {
            processesBySession
                    .computeIfAbsent(HostInfo.stat(process)[SESSION_FIELD], _ -> new ArrayList<>())
                    .add(process);
        } catch (IOException e) {
            LOG.trace("{} has exited or is not readable", process, e);
        }
    }
}
