package org.skep.agent.log;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.api.file.IoReasons;
import org.skep.protocol.LogContext;
import org.skep.protocol.LogMessage;
import org.skep.protocol.LogNotes;
import org.skep.protocol.LogSelector;
import org.skep.protocol.LogStream;
import org.skep.protocol.LogSubscriptionOptions;
import org.skep.protocol.Times;
import org.skep.protocol.worker.TaskLogInfo;

/** Reads the archived lines that a log subscription selects. All methods may block. */
public record ArchivedLogReader(LogArchive archive, String nodeId) {

    /** Receives lines, and may block. */
    @FunctionalInterface
    public interface Receiver {
        /** Returns false if no more lines are needed. */
        boolean accept(LogMessage line) throws InterruptedException;
    }

    /** Returns the selected logs, oldest first. */
    public List<TaskLogInfo> find(LogSelector selector, Set<String> excludedTaskIds) {
        return archive.list().stream()
                .filter(log -> TaskLogMatcher.matches(selector, log) && !excludedTaskIds.contains(log.getTaskId()))
                .toList();
    }

    /** Sends the lines of the logs that {@link #find} returned. */
    public void send(List<TaskLogInfo> logs, LogSubscriptionOptions options, Receiver receiver)
            throws InterruptedException {
        Instant since = options.hasSince() ? Times.instant(options.getSince()) : Instant.MIN;
        List<LogStream> streams = options.getStreamsList();
        int[] counts = lineCounts(logs, options.getTail());
        for (int i = 0; i < logs.size(); i++) {
            TaskLogInfo log = logs.get(i);
            if (counts[i] == 0 || Times.instant(log.getArchivedAt()).isBefore(since)) {
                continue;
            }
            LogContext context = LogContext.newBuilder()
                    .setServiceId(log.getServiceId())
                    .setNodeId(nodeId)
                    .setTaskId(log.getTaskId())
                    .setTaskName(log.getTaskName())
                    .build();
            List<LogMessage> lines = read(log);
            for (LogMessage line : lines.subList(Math.max(0, lines.size() - counts[i]), lines.size())) {
                boolean selected = !Times.instant(line.getTimestamp()).isBefore(since)
                        && (streams.isEmpty() || streams.contains(line.getStream()));
                if (selected && !receiver.accept(withContext(line, context))) {
                    return;
                }
            }
        }
    }

    private static LogMessage withContext(LogMessage line, LogContext context) {
        return line.toBuilder().setContext(context).build();
    }

    /**
     * Returns how many lines to send from the end of each log. The logs of one slot share the tail, because otherwise
     * the output would grow with each replaced task.
     *
     * @param tail in SwarmKit's encoding: -(n+1) for the last n lines, and any other value for all lines
     */
    private static int[] lineCounts(List<TaskLogInfo> logs, long tail) {
        long linesPerSlot = tail < 0 ? -(tail + 1) : Long.MAX_VALUE;
        Map<String, Long> remainingBySlot = new HashMap<>();
        int[] counts = new int[logs.size()];
        for (int i = logs.size() - 1; i >= 0; i--) {
            TaskLogInfo log = logs.get(i);
            long remaining = remainingBySlot.getOrDefault(log.getTaskName(), linesPerSlot);
            counts[i] = (int) Math.min(remaining, log.getLineCount());
            remainingBySlot.put(log.getTaskName(), remaining - counts[i]);
        }
        return counts;
    }

    private List<LogMessage> read(TaskLogInfo log) {
        try {
            return archive.read(log);
        } catch (IOException e) {
            return List.of(LogNotes.note()
                    .setTimestamp(log.getArchivedAt())
                    .setData(ByteString.copyFromUtf8("this log cannot be read: " + IoReasons.of(e) + "\n"))
                    .build());
        }
    }
}
