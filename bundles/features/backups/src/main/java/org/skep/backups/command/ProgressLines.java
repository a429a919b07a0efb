package org.skep.backups.command;

import java.util.HashMap;
import java.util.Map;
import org.skep.api.command.Session;
import org.skep.protocol.value.ControlCharacters;

/** Prints a line when the status of a subject changes. */
final class ProgressLines {

    private final Session session;
    private final Map<String, String> printed = new HashMap<>();

    ProgressLines(Session session) {
        this.session = session;
    }

    void show(String prefix, String status) {
        if (!status.isEmpty() && !status.equals(printed.put(prefix, status))) {
            session.err().println(ControlCharacters.replace(prefix + status));
            session.err().flush();
        }
    }
}
