package org.skep.control.status;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.protocol.Times;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRow.Result;

/** The wording of one row of the data table. No text contains a control character. */
public record DataRowText(DataRow row) {

    private static final int MAX_LISTED_NODES = 3;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    public String service() {
        return printable(row.getService());
    }

    public String source() {
        return row.getType() == DataRow.Type.ANONYMOUS ? "anonymous at " + target() : printable(row.getSource());
    }

    public String target() {
        return printable(row.getTarget());
    }

    /** @param listAll whether to name the nodes even if there are many */
    public String node(boolean listAll) {
        if (row.getShared()) {
            return "shared";
        }
        List<String> nodes = row.getNodesList();
        String names = nodes.size() > MAX_LISTED_NODES && !listAll
                ? nodes.size() + " nodes"
                : printable(String.join(", ", nodes));
        return (nodes.isEmpty() ? "not chosen yet" : names) + (row.getSeparate() ? " (separate)" : "");
    }

    public String backup() {
        return switch (row.getBackup()) {
            case VOLUME_SCHEDULE -> "yes (volume)";
            case SWARM_SCHEDULE -> "yes (swarm)";
            default -> "no";
        };
    }

    public String update() {
        return describe(row.getUpdate());
    }

    public String drain() {
        return describe(row.getDrain());
    }

    public String failure() {
        return describe(row.getFailure());
    }

    public String remedy() {
        return printable(row.getRemedy());
    }

    /** Returns the source with its type, for a sentence. */
    public String subject() {
        return switch (row.getType()) {
            case ANONYMOUS -> "the anonymous volume at " + target();
            case HOST_PATH -> "host path " + source();
            default -> "volume " + source();
        };
    }

    /** Returns the row as one line, without the service and the remedy. */
    public String summary() {
        return subject() + " (node: " + node(false) + ", backup: " + backup() + ", update: " + update() + ", drain: "
                + drain() + ", node failure: " + failure() + ")";
    }

    /** Returns the complete row as one line. */
    public String warning() {
        return "service " + service() + " uses " + summary() + (remedy().isEmpty() ? "" : ": " + remedy());
    }

    /** Returns whether a task can wait, block a drain, lose data or have a second writer. */
    public boolean hasRisk() {
        return Stream.of(row.getUpdate(), row.getDrain(), row.getFailure())
                .anyMatch(result -> result != Result.KEEPS && result != Result.MOVES);
    }

    /** Returns whether the next update is affected, even if all nodes stay available. */
    public boolean needsAction() {
        return row.getUpdate() == Result.WAITS || row.getUpdate() == Result.TWO_WRITERS;
    }

    private String describe(Result result) {
        return switch (result) {
            case KEEPS -> "keeps data";
            case MOVES -> "moves";
            case WAITS -> "waits";
            case BLOCKS -> "blocks";
            case STARTS_EMPTY -> "starts empty";
            case TWO_WRITERS -> "two writers";
            case RESTORES ->
                "restores after " + GoDuration.print(Times.duration(row.getRestoreAfter())) + " and loses "
                        + GoDuration.print(Times.duration(row.getLoss()));
            case UNRECOGNIZED -> "unknown";
        };
    }

    private static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll("?");
    }
}
