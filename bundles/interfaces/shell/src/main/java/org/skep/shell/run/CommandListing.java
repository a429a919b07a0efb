package org.skep.shell.run;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandIndex;
import org.skep.shell.session.ShellSession;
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
            descriptionsByName.put(entry.name(), entry.summary());
        }
        return format(descriptionsByName, width);
    }

    /** Returns the output of {@code help} without arguments. On a terminal, the topics fit on one screen. */
    static String overview(CommandIndex index, boolean all, ShellSession session) {
        if (all || session.screen().isEmpty()) {
            return "Commands:\n\n" + of(index.visibleTo(session.role()), session.width())
                    + "\nRun 'help COMMAND' or 'COMMAND --help' for details. Join commands with ; && ||\n"
                    + "and pipe them into grep, head, sort, tail, wc.\n";
        }
        Map<String, String> usage = new LinkedHashMap<>();
        usage.put("help service", "List the commands of a group");
        usage.put("help service ls", "Show the flags of a command");
        usage.put("help --all", "List every command");
        usage.put("Tab", "Complete a command, a flag or a name");
        return "Commands by task:\n\n"
                + format(HelpTopics.group(index.nextWords(List.of(), session.role())), session.width())
                + "\nMore help:\n\n" + format(usage, session.width());
    }

    private static String format(Map<String, String> descriptionsByName, int width) {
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
}
