package org.skep.overview;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.ComponentServiceObjects;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.SkepException;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.DashboardSection.Content;
import org.skep.api.monitor.DashboardSection.Page;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Panel;
import org.skep.control.plugin.PluginService;
import org.skep.control.plugin.PluginServices;

/** Reads the sections and panels that plug-ins add to the dashboard. */
@Component(service = PluginPanels.class)
public final class PluginPanels {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final PluginServices<Panel> panels;
    private final PluginServices<DashboardSection> sections;
    private final Map<PluginService<DashboardSection>, Placement> placements = new ConcurrentHashMap<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile History history;

    /**
     * A page of the dashboard.
     *
     * @param page the name of a {@link Page} in lower case, or {@code pages/NAME} for a plug-in's own page
     */
    public record Location(String page, String subject) {}

    private record Placement(String title, Set<Page> pages, int order) {

        /** Returns an empty string if the section has no top-level page. */
        String path() {
            return pages.contains(Page.OWN)
                    ? "pages/" + title.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]+", "-")
                    : "";
        }

        Optional<Page> pageAt(Location location) {
            return pages.stream()
                    .filter(page -> location.page()
                            .equals(page == Page.OWN ? path() : page.name().toLowerCase(Locale.ROOT)))
                    .findFirst();
        }
    }

    public PluginPanels() {
        this(new PluginServices<>(TIMEOUT), new PluginServices<>(TIMEOUT));
    }

    public PluginPanels(PluginServices<Panel> panels, PluginServices<DashboardSection> sections) {
        this.panels = panels;
        this.sections = sections;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindPanel(ComponentServiceObjects<Panel> objects) {
        panels.bind(objects);
    }

    void unbindPanel(ComponentServiceObjects<Panel> objects) {
        panels.unbind(objects);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSection(ComponentServiceObjects<DashboardSection> objects) {
        sections.bind(objects);
    }

    void unbindSection(ComponentServiceObjects<DashboardSection> objects) {
        sections.unbind(objects);
        placements.keySet().retainAll(sections.all());
    }

    /** Returns the plug-ins' pages, and the sections of one page. */
    public Map<String, Object> toJson(Location location, Duration range) {
        SectionJson json = new SectionJson(
                Optional.ofNullable(history), range, location.page().equals("overview"));
        List<Map<String, Object>> shown = read(location).stream().map(json::of).toList();
        List<Map<String, String>> pages = new ArrayList<>();
        placed().map(Map.Entry::getValue)
                .filter(placement -> !placement.path().isEmpty())
                .forEach(placement -> pages.add(Map.of("path", placement.path(), "title", placement.title())));
        boolean hasPanels = !panels.all().isEmpty()
                || placed().anyMatch(entry -> entry.getValue().pages().contains(Page.PLUGINS));
        return Map.of("pages", pages.stream().distinct().toList(), "hasPanels", hasPanels, "sections", shown);
    }

    /** Whether a current row of the page has an action with exactly this command. */
    public boolean offers(Location location, List<String> command) {
        return read(location).stream()
                .flatMap(section -> section.content().rows().stream())
                .flatMap(row -> row.actions().stream())
                .anyMatch(action -> action.command().equals(command));
    }

    private Stream<Map.Entry<PluginService<DashboardSection>, Placement>> placed() {
        return placements.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingInt(Placement::order).thenComparing(Placement::title)));
    }

    /** Starts all calls first, so that slow sections share one timeout. */
    List<SectionJson.Section> read(Location location) {
        List<Supplier<SectionJson.Section>> calls = new ArrayList<>();
        for (PluginService<DashboardSection> service : sections.all()) {
            try {
                if (!placements.containsKey(service)) {
                    placements.put(
                            service, service.start(PluginPanels::placement).getOrCancel());
                }
            } catch (SkepException e) {
                // The section may belong on any page, and may have a problem to report.
                calls.add(() -> failure(service.owner(), e));
            }
        }
        placed().forEach(entry -> {
            Placement placement = entry.getValue();
            placement
                    .pageAt(location)
                    .ifPresent(page -> calls.add(start(
                            entry.getKey(),
                            placement.title(),
                            section -> new SectionJson.Section(
                                    placement.title(),
                                    placement.path(),
                                    section.content(page, location.subject()),
                                    ""))));
        });
        if (location.page().equals("plugins")) {
            panels.all().forEach(panel -> calls.add(start(panel, panel.owner(), PluginPanels::read)));
        }
        return calls.stream().map(Supplier::get).toList();
    }

    private static Placement placement(DashboardSection section) {
        return new Placement(String.valueOf(section.title()), Set.copyOf(section.pages()), section.order());
    }

    private static <S> Supplier<SectionJson.Section> start(
            PluginService<S> service, String title, Function<S, SectionJson.Section> method) {
        PluginService<S>.Call<SectionJson.Section> call = service.start(method);
        return () -> {
            try {
                return call.getOrCancel();
            } catch (SkepException e) {
                return failure(title, e);
            }
        };
    }

    private static SectionJson.Section failure(String title, SkepException cause) {
        return new SectionJson.Section(title, "", Content.EMPTY, cause.line());
    }

    private static SectionJson.Section read(Panel panel) {
        List<DashboardSection.Row> rows = panel.rows().stream()
                .map(row -> new DashboardSection.Row(
                        row.cells().stream().map(Cell::of).toList(), row.actions()))
                .toList();
        return new SectionJson.Section(
                String.valueOf(panel.title()), "", new Content(panel.columns(), rows, List.of(), ""), "");
    }
}
