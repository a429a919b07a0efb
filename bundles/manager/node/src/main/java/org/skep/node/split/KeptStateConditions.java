package org.skep.node.split;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.protocol.generation.KeptState;

/**
 * Raises an alert for each node that has the kept state of a superseded manager. Such a node reports its file to all
 * managers in every round, so a new leader raises the same alerts.
 */
final class KeptStateConditions implements ConditionSource {

    /** Resolves the alert of a node that has left the swarm or is lost. */
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_TEXT_LENGTH = 255;

    private record Report(Condition condition, long receivedNanos) {}

    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    /** @param kept the default instance if the node has no such file */
    void record(String nodeId, KeptState kept) {
        if (kept.getFile().isEmpty()) {
            reports.remove(nodeId);
        } else {
            reports.put(nodeId, new Report(toCondition(kept), System.nanoTime()));
        }
    }

    /** Names the directory only once, because a long summary is cut off. */
    private static Condition toCondition(KeptState kept) {
        String host = shorten(kept.getHostname());
        String file = shorten(kept.getFile());
        String instructions = kept.getPassphraseFile().isEmpty()
                ? "copy the file to a manager, run \"swarm restore %s --dry-run\", and enter the old unlock key"
                        .formatted(fileName(file))
                : "copy the files to a manager, and run \"swarm restore --passphrase-file %s %s --dry-run\""
                        .formatted(fileName(shorten(kept.getPassphraseFile())), fileName(file));
        String summary = "Node %s was a manager of a replaced swarm, and kept its state in %s. To see lost changes, %s."
                        .formatted(host, file, instructions)
                + " Delete the backup to resolve this alert";
        return new Condition("manager-superseded", host, Optional.empty(), Severity.WARNING, summary, Duration.ZERO);
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
    }

    @Override
    public String name() {
        return "superseded-managers";
    }

    @Override
    public List<Condition> conditions() {
        reports.values().removeIf(report -> System.nanoTime() - report.receivedNanos() > REPORT_TIMEOUT.toNanos());
        return reports.values().stream().map(Report::condition).toList();
    }
}
