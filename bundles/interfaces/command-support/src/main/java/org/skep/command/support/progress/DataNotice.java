package org.skep.command.support.progress;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Column;
import org.skep.api.command.Session;
import org.skep.command.support.listing.DataColumns;
import org.skep.control.DataChanges;
import org.skep.control.status.DataRowText;

/** Prints the rows of the data table that a deploy has added or changed, on standard error. */
public record DataNotice(Session session, List<DataChanges> changes) {

    private static final int COLUMN_GAP = 3;

    /** The part of a command that waits for the tasks, unless the command is detached. */
    public interface Wait<T> {
        T run() throws InterruptedException;
    }

    /** Reads the rows of a deploy before the deploy. */
    public static DataNotice of(Session session, boolean quiet, Supplier<DataChanges> changes) {
        return new DataNotice(session, quiet ? List.of() : List.of(changes.get()));
    }

    /** The nodes and an image's volumes are known only after the wait. The rows can also explain a failed wait. */
    public <T> T printAfter(Wait<T> wait) throws InterruptedException {
        T result;
        try {
            result = wait.run();
        } catch (SkepException e) {
            if (!Thread.currentThread().isInterrupted()) {
                print();
            }
            throw e;
        }
        print();
        return result;
    }

    public void print() {
        List<DataRowText> rows = changes.stream()
                .flatMap(change -> change.rows(warning -> session.err().println("warning: " + warning)).stream())
                .map(DataRowText::new)
                .toList();
        if (!rows.isEmpty()) {
            session.out().flush();
            table(rows).forEach(line -> session.err().println(line.toString().stripTrailing()));
            DataColumns.remedies(rows).forEach(session.err()::println);
            session.err().flush();
        }
    }

    /** The shell renders tables only on standard output. */
    private static List<StringBuilder> table(List<DataRowText> rows) {
        List<StringBuilder> lines =
                Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
        for (Column<DataRowText> column :
                DataColumns.all(false).stream().filter(Column::shown).toList()) {
            List<String> cells = new ArrayList<>(List.of(column.header()));
            rows.forEach(row -> cells.add(column.value().apply(row).toString()));
            int width = cells.stream().mapToInt(String::length).max().orElseThrow() + COLUMN_GAP;
            for (int i = 0; i < cells.size(); i++) {
                lines.get(i)
                        .append(cells.get(i))
                        .append(" ".repeat(width - cells.get(i).length()));
            }
        }
        return lines;
    }
}
