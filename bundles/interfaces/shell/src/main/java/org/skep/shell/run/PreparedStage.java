package org.skep.shell.run;

import java.util.List;
import org.skep.api.command.StandardInput.Kind;

/**
 * A command of a pipeline whose arguments have been parsed.
 *
 * @param command a shell command, a built-in or a filter
 * @param recorded the command's text for the audit log
 * @param release returns the command's instance
 */
record PreparedStage(
        String name, Object command, Kind input, String recorded, NameSuggestions suggestions, Runnable release) {

    static PreparedStage help(String text) {
        return new PreparedStage(
                "help", new HelpText(text), Kind.TEXT, "help", new NameSuggestions(List.of()), () -> {});
    }
}
