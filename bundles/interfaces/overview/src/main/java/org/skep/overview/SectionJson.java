package org.skep.overview;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.Chart;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;

/**
 * Converts a section to the dashboard's JSON form, with the values of its charts.
 *
 * @param range the time that charts and sparklines cover
 * @param brief whether to send only the first rows
 */
record SectionJson(Optional<History> history, Duration range, boolean brief) {

    private static final int MAX_ROWS = 500;
    private static final int MAX_BRIEF_ROWS = 6;
    private static final int MAX_CHARTS = 20;
    private static final int MAX_CELL_LENGTH = 1_000;
    private static final int SPARKLINE_WIDTH = 30;

    /**
     * The content of a section at one point in time.
     *
     * @param path the path of the section's own page, or empty
     * @param error empty unless the plug-in failed
     */
    record Section(String title, String path, DashboardSection.Content content, String error) {
        Section {
            Objects.requireNonNull(content);
        }
    }

    Map<String, Object> of(Section section) {
        DashboardSection.Content content = section.content();
        List<Map<String, Object>> rows = content.rows().stream()
                .limit(brief ? MAX_BRIEF_ROWS : MAX_ROWS)
                .map(this::row)
                .toList();
        return Map.of(
                "title", section.title(),
                "path", section.path(),
                "columns", content.columns(),
                "rows", rows,
                "omittedRows", content.rows().size() - rows.size(),
                "charts",
                        content.charts().stream()
                                .limit(MAX_CHARTS)
                                .map(this::chart)
                                .toList(),
                "problem", content.problem(),
                "error", section.error());
    }

    private Map<String, Object> row(DashboardSection.Row row) {
        List<Map<String, Object>> actions = row.actions().stream()
                .map(action ->
                        Map.<String, Object>of("label", String.valueOf(action.label()), "command", action.command()))
                .toList();
        return Map.of("cells", row.cells().stream().map(this::cell).toList(), "actions", actions);
    }

    private Map<String, Object> cell(Cell cell) {
        String text = cell.text();
        return Map.of(
                "text", text.length() <= MAX_CELL_LENGTH ? text : text.substring(0, MAX_CELL_LENGTH) + "...",
                "state", cell.state().name().toLowerCase(Locale.ROOT),
                "link", cell.link(),
                "trend",
                        cell.trend()
                                .map(key -> read(key).sparkline(SPARKLINE_WIDTH))
                                .orElse(""));
    }

    private Map<String, Object> chart(Chart chart) {
        Series series = read(chart.series());
        List<Map<String, Object>> markers = chart.markers().stream()
                .filter(marker -> !series.values().isEmpty() && marker.time().isAfter(series.start()))
                .map(marker -> Map.<String, Object>of("time", marker.time().toEpochMilli(), "label", marker.label()))
                .toList();
        return Map.of(
                "title", chart.title(),
                "unit", chart.series().unit().name().toLowerCase(Locale.ROOT),
                "start", series.start().getEpochSecond(),
                "step", series.step().toSeconds(),
                // JSON has no NaN.
                "values",
                        series.values().stream()
                                .map(value -> value.isNaN() ? null : value)
                                .toList(),
                "markers", markers);
    }

    private Series read(SeriesKey key) {
        return history.map(recorded -> recorded.read(key, range)).orElse(Series.EMPTY);
    }
}
