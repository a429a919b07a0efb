package org.skep.metrics;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.skep.protocol.control.Manager;
import org.skep.protocol.control.Managers;

/** Raft metrics. The status comes from the leader, if there is one. */
record RaftMetrics(Managers status, OptionalLong logBytes) {

    /** @param logDirectory the directory that holds this manager's Raft log */
    static RaftMetrics of(Managers status, Path logDirectory) {
        return new RaftMetrics(status, directorySize(logDirectory));
    }

    private static OptionalLong directorySize(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return OptionalLong.of(files.map(Path::toFile)
                    .filter(java.io.File::isFile)
                    .mapToLong(java.io.File::length)
                    .sum());
        } catch (IOException | UncheckedIOException e) {
            // Omit the metric from this scrape. A file may have been deleted during the walk.
            return OptionalLong.empty();
        }
    }

    void writeTo(OpenMetricsWriter writer, String nodeId) {
        writer.gauge("skep_raft_leader", "1 if this manager is the Raft leader, otherwise 0.")
                .value(status.getLeader().equals(nodeId) ? 1 : 0);
        writer.gauge("skep_raft_term", "Current Raft term. It increases with each election.")
                .value(status.getTerm());
        writer.gauge("skep_raft_commit_index", "Index of the last Raft log entry that a quorum of managers has stored.")
                .value(status.getCommitIndex());
        writer.gauge("skep_raft_applied_index", "Index of the last Raft log entry that this manager has applied.")
                .value(status.getAppliedIndex());
        writer.gauge("skep_raft_managers", "Number of managers, by reachability from this manager.")
                .value(countManagers(/* reachable= */ true), "reachable", "true")
                .value(countManagers(/* reachable= */ false), "reachable", "false");
        writer.gauge(
                        "skep_raft_managers_may_fail",
                        "Number of additional manager failures that the swarm can tolerate without losing quorum.")
                .value(status.getMayFail());
        writer.gauge(
                "skep_raft_lag_entries",
                "Number of Raft log entries that a manager is behind. Reported by the leader.");
        status.getManagersList().stream()
                .filter(manager -> manager.getLag() >= 0)
                .forEach(manager -> writer.value(manager.getLag(), "hostname", manager.getHostname()));
        logBytes.ifPresent(
                bytes -> writer.gauge("skep_raft_log_bytes", "Size of this manager's Raft log and snapshot on disk.")
                        .value(bytes));
    }

    private long countManagers(boolean reachable) {
        return status.getManagersList().stream()
                .map(Manager::getReachable)
                .filter(reached -> reached == reachable)
                .count();
    }
}
