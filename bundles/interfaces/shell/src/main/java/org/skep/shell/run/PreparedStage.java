package org.skep.shell.run;

import java.util.List;

/**
 * A command of a pipeline whose arguments have been parsed.
 *
 * @param command a shell command, a built-in or a filter
 * @param recorded the command's text for the audit log
 * @param release returns the command's instance
 */
record PreparedStage(String name, Object command, String recorded, NameSuggestions suggestions, Runnable release) {

    static PreparedStage help(String text) {
        return new PreparedStage("help", new HelpText(text), "help", new NameSuggestions(List.of()), () -> {});
    }
}
