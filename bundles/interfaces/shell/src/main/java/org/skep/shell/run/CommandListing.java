package org.skep.shell.run;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.shell.command.CommandEntry;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/** Formats a list of commands with their summaries, for help output. */
final class CommandListing {

    private static final int INDENT = 2;
    private static final int GAP = 3;
    private static final int MIN_DESCRIPTION_WIDTH = 20;

    private CommandListing() {}

    /** @param width the maximum line width */
    static String of(Collection<CommandEntry> entries, int width) {
        Map<String, String> descriptionsByName = new TreeMap<>();
        for (CommandEntry entry : entries) {
            descriptionsByName.put(entry.name(), description(entry));
        }
        int nameWidth = INDENT
                + descriptionsByName.keySet().stream()
                        .mapToInt(String::length)
                        .max()
                        .orElse(0)
                + GAP;
        int descriptionWidth = Math.max(MIN_DESCRIPTION_WIDTH, width - nameWidth);
        TextTable table = TextTable.forColumns(
                Help.defaultColorScheme(Ansi.OFF),
                new Column(nameWidth, INDENT, Column.Overflow.SPAN),
                new Column(descriptionWidth, 0, Column.Overflow.WRAP));
        descriptionsByName.forEach(table::addRowValues);
        return table.toString();
    }

    /** Returns the first line of the description. Further lines appear only in the command's own help. */
    private static String description(CommandEntry entry) {
        try (CommandEntry.Lease lease = entry.open()) {
            CommandLine.Command annotation = lease.command().getClass().getAnnotation(CommandLine.Command.class);
            return annotation == null || annotation.description().length == 0
                    ? ""
                    : annotation.description()[0];
        } catch (SkepException e) {
            return "(not available)";
        }
    }
}
