package org.skep.shell.commands.stats;

import java.time.Duration;
import java.util.List;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;

/** Draws each series of a service, including the series of plug-ins. */
final class HistoryTable {

    private static final int WIDTH = 40;

    private record Row(SeriesKey key, Series series, double now) {}

    private HistoryTable() {}

    static Outcome of(History history, String service, Duration range, ListOptions options) {
        List<Row> rows = history.keys(SeriesKey.SERVICE, service).stream()
                .map(key -> new Row(
                        key,
                        history.read(key, range),
                        history.read(key, Duration.ofMinutes(1)).last()))
                .toList();
        List<Column<Row>> columns = List.of(
                Column.of("METRIC", "Metric", row -> row.key().measure()),
                Column.of("HISTORY", "History", row -> row.series().sparkline(WIDTH)),
                Column.of("NOW", "Now", row -> row.key().unit().format(row.now())),
                Column.of(
                        "MAX",
                        "Max",
                        row -> row.key().unit().format(row.series().max())));
        return Outcome.table(columns, rows, options);
    }
}
