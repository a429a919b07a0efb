package org.skep.plugin.host.health;

import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.DashboardSection.Page;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.control.Content;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.store.View;

/** The swarm's plug-ins in the dashboard. The overview has only the plug-ins that have failed. */
@Component
public final class PluginSection implements DashboardSection {

    private static final List<String> COLUMNS = List.of("Plugin", "Version", "Nodes", "Error");

    private final ManagerStore store;

    @Activate
    public PluginSection(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public String title() {
        return "Installed plug-ins";
    }

    @Override
    public Set<Page> pages() {
        return Set.of(Page.PLUGINS, Page.OVERVIEW);
    }

    @Override
    public Content content(Page page, String subject) {
        return store.findStore().map(local -> content(page, local.view())).orElse(Content.EMPTY);
    }

    private static Content content(Page page, View view) {
        List<SwarmPlugin> all = PluginFailure.plugins(view);
        List<SwarmPlugin> failed = all.stream()
                .filter(plugin -> !PluginFailure.of(plugin, view).isEmpty())
                .toList();
        String problem = failed.size() + (failed.size() == 1 ? " plug-in has failed" : " plug-ins have failed");
        return new Content(
                COLUMNS,
                (page == Page.PLUGINS ? all : failed)
                        .stream().map(plugin -> row(plugin, view)).toList(),
                List.of(),
                failed.isEmpty() ? "" : problem);
    }

    private static Row row(SwarmPlugin plugin, View view) {
        List<PluginFailure> failures = PluginFailure.of(plugin, view);
        long running = view.nodes().all().stream()
                        .filter(node -> PluginFailure.isUp(node)
                                && PluginVersions.report(plugin, node).isPresent())
                        .count()
                - failures.size();
        String update = PluginVersions.isUpdating(plugin)
                ? ", updating to " + plugin.getUpdate().getTarget().getVersion()
                : "";
        return new Row(
                List.of(
                        Cell.of(plugin.getName()),
                        Cell.of(plugin.getVersion() + update),
                        Cell.state(
                                running + "/" + view.nodes().size(),
                                failures.isEmpty() ? Cell.State.GOOD : Cell.State.BAD),
                        Cell.of(failures.stream()
                                .findFirst()
                                .map(first -> first.node() + ": " + first.problem())
                                .orElse(""))),
                List.of());
    }
}
