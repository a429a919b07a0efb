package org.skep.command.support.listing;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.skep.api.command.Column;
import org.skep.control.status.DataRowText;

/** The columns of the data table, and the remedies below the table. */
public final class DataColumns {
    private DataColumns() {}

    public static List<Column<DataRowText>> all(boolean noTrunc) {
        return List.of(
                Column.of("SERVICE", "Service", DataRowText::service),
                Column.of("SOURCE", "Source", DataRowText::source),
                Column.of("NODE", "Node", text -> text.node(noTrunc)),
                Column.of("BACKUP", "Backup", DataRowText::backup),
                Column.of("UPDATE", "Update", DataRowText::update),
                Column.of("DRAIN", "Drain", DataRowText::drain),
                Column.of("NODE FAILURE", "NodeFailure", DataRowText::failure),
                Column.hidden(
                        "TYPE",
                        "Type",
                        text -> text.row()
                                .getType()
                                .name()
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '-')),
                Column.hidden("TARGET", "Target", DataRowText::target),
                Column.hidden("REMEDY", "Remedy", DataRowText::remedy));
    }

    /** Returns an empty line and each distinct remedy; no line if there is no remedy. */
    public static List<String> remedies(List<DataRowText> rows) {
        List<String> lines = rows.stream()
                .filter(row -> !row.remedy().isEmpty())
                .map(row -> row.source() + ": " + row.remedy())
                .distinct()
                .toList();
        return lines.isEmpty()
                ? lines
                : Stream.concat(Stream.of(""), lines.stream()).toList();
    }
}
