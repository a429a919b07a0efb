package org.skep.api.monitor;

import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A table and charts on pages of the dashboard, which every role can read. Register an implementation as a service. */
public interface DashboardSection {

    /** The pages on which a section can appear. */
    enum Page {
        /**
         * A top-level page. The title {@code Scheduled jobs} has the path {@code /pages/scheduled-jobs}. A further
         * segment of the path is the subject.
         */
        OWN,
        /** The overview, which shows only the first rows. */
        OVERVIEW,
        /** The subject is the name of the service. */
        SERVICE,
        /** The subject is the ID of the node. */
        NODE,
        /** The page that also shows each {@link Panel}. */
        PLUGINS,
        /** The subject is the name of the stack. */
        STACK
    }

    /** A row, with one cell for each column. */
    record Row(List<Cell> cells, List<Panel.Action> actions) {
        public Row {
            cells = List.copyOf(cells);
            actions = List.copyOf(actions);
        }
    }

    /**
     * A section without rows and charts appears only on its own page.
     *
     * @param problem a sentence that replaces "healthy" on the overview or on a service's page; empty if all is well
     */
    record Content(List<String> columns, List<Row> rows, List<Chart> charts, String problem) {

        public static final Content EMPTY = charts(List.of());

        public Content {
            columns = List.copyOf(columns);
            rows = List.copyOf(rows);
            charts = List.copyOf(charts);
            Objects.requireNonNull(problem);
        }

        public static Content charts(List<Chart> charts) {
            return new Content(List.of(), List.of(), charts, "");
        }
    }

    /** Like {@link #pages} and {@link #order}, the title must not change. */
    String title();

    Set<Page> pages();

    /** Sections with a lower number come first. */
    default int order() {
        return 100;
    }

    /**
     * Returns the current content. The dashboard shows an error if the method throws or takes longer than two seconds.
     *
     * @param subject text from the browser's address; empty if the page has no subject
     */
    Content content(Page page, String subject);
}
