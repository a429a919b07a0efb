package org.skep.shell.command;

import java.util.List;
import org.skep.api.command.StatusSource;

/** Provides the commands that are currently registered. */
public interface CommandProvider {

    /** Returns the commands of all bundles. The same list instance is returned until a command is added or removed. */
    List<CommandEntry> entries();

    /** Returns the commands of stopped bundles, and those that lack a dependency. Opening such a command fails. */
    List<? extends CommandEntry> unavailableEntries();

    default List<StatusSource> statusSources() {
        return List.of();
    }

    /** Returns the current values for a class named in picocli's {@code completionCandidates}. */
    List<String> candidates(Class<?> type);
}
