package org.skep.api.monitor;

import java.util.List;

/** A table in the dashboard, which every role can read. Register an implementation as a service. */
public interface Panel {

    String title();

    List<String> columns();

    /** Returns the current rows. The dashboard shows an error if the method throws or takes longer than two seconds. */
    List<Row> rows();

    /** A row, with one plain-text cell for each column. */
    record Row(List<String> cells, List<Action> actions) {

        public Row {
            cells = List.copyOf(cells);
            actions = List.copyOf(actions);
        }
    }

    /**
     * A button that runs a shell command with the permissions of the dashboard's user.
     *
     * @param command the words of the command, such as {@code service}, {@code run} and {@code report}
     */
    record Action(String label, List<String> command) {

        public Action {
            command = List.copyOf(command);
        }
    }
}
