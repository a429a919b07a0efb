package org.skep.dashboard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.monitor.Panel;
import org.skep.control.plugin.PluginService;
import org.skep.control.plugin.PluginServices;

/** Reads the tables that plug-ins add to the dashboard. */
@Component(service = PluginPanels.class)
public final class PluginPanels {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_ROWS = 500;
    private static final int MAX_CELL_LENGTH = 1_000;

    private final PluginServices<Panel> panels;

    /**
     * The content of a panel at one point in time.
     *
     * @param omittedRows the number of rows beyond the limit
     * @param error empty unless the panel failed
     */
    private record Content(String title, List<String> columns, List<Panel.Row> rows, int omittedRows, String error) {}

    public PluginPanels() {
        this(new PluginServices<>(TIMEOUT));
    }

    PluginPanels(PluginServices<Panel> panels) {
        this.panels = panels;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindPanel(ComponentServiceObjects<Panel> objects) {
        panels.bind(objects);
    }

    void unbindPanel(ComponentServiceObjects<Panel> objects) {
        panels.unbind(objects);
    }

    /** Returns all panels in the dashboard's JSON form. */
    List<Map<String, Object>> toJson() {
        return readAll().stream().map(PluginPanels::panelJson).toList();
    }

    /** Whether a current row has an action with exactly this command. */
    boolean offers(List<String> command) {
        return readAll().stream()
                .flatMap(panel -> panel.rows().stream())
                .flatMap(row -> row.actions().stream())
                .anyMatch(action -> action.command().equals(command));
    }

    /** Starts all calls first, so that slow panels share one timeout. */
    private List<Content> readAll() {
        List<Supplier<Content>> calls = new ArrayList<>();
        for (PluginService<Panel> panel : panels.all()) {
            PluginService<Panel>.Call<Content> call = panel.start(PluginPanels::read);
            calls.add(() -> {
                try {
                    return call.getOrCancel();
                } catch (SkepException e) {
                    return new Content(panel.owner(), List.of(), List.of(), 0, e.line());
                }
            });
        }
        return calls.stream().map(Supplier::get).toList();
    }

    private static Content read(Panel panel) {
        List<Panel.Row> rows = panel.rows();
        List<Panel.Row> shown = List.copyOf(rows.subList(0, Math.min(rows.size(), MAX_ROWS)));
        return new Content(
                String.valueOf(panel.title()), List.copyOf(panel.columns()), shown, rows.size() - shown.size(), "");
    }

    private static Map<String, Object> panelJson(Content panel) {
        List<Map<String, Object>> rows =
                panel.rows().stream().map(PluginPanels::rowJson).toList();
        return Map.of(
                "title", panel.title(),
                "columns", panel.columns(),
                "rows", rows,
                "omittedRows", panel.omittedRows(),
                "error", panel.error());
    }

    private static Map<String, Object> rowJson(Panel.Row row) {
        List<String> cells = row.cells().stream().map(PluginPanels::truncate).toList();
        List<Map<String, Object>> actions =
                row.actions().stream().map(PluginPanels::actionJson).toList();
        return Map.of("cells", cells, "actions", actions);
    }

    private static Map<String, Object> actionJson(Panel.Action action) {
        return Map.of("label", String.valueOf(action.label()), "command", action.command());
    }

    private static String truncate(String cell) {
        return cell.length() <= MAX_CELL_LENGTH ? cell : cell.substring(0, MAX_CELL_LENGTH) + "...";
    }
}
