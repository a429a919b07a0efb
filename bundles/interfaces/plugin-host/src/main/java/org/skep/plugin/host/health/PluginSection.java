package org.skep.plugin.host.health;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.monitor.Cell;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.DashboardSection.Page;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.PluginVersions;
import org.skep.protocol.control.Content;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rules.DisabledPlugins;
import org.skep.rules.DriverUsage;
import org.skep.store.View;

/** The swarm's plug-ins in the dashboard. The overview has only the plug-ins that have failed. */
@Component
public final class PluginSection implements DashboardSection {

    private static final List<String> COLUMNS = List.of("Plugin", "Version", "Nodes", "Error", "Drivers", "Services");
    private static final int OVERVIEW_COLUMNS = 4;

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
        int columns = page == Page.PLUGINS ? COLUMNS.size() : OVERVIEW_COLUMNS;
        return new Content(
                COLUMNS.subList(0, columns),
                (page == Page.PLUGINS ? all : failed)
                        .stream()
                                .map(plugin -> new Row(cells(plugin, view).subList(0, columns), List.of()))
                                .toList(),
                List.of(),
                failed.isEmpty() ? "" : problem);
    }

    private static List<Cell> cells(SwarmPlugin plugin, View view) {
        List<PluginFailure> failures = PluginFailure.of(plugin, view);
        long running = view.nodes().all().stream()
                        .filter(node -> PluginFailure.isUp(node)
                                && PluginVersions.report(plugin, node).isPresent())
                        .count()
                - failures.size();
        String update = PluginVersions.isUpdating(plugin)
                ? ", updating to " + plugin.getUpdate().getTarget().getVersion()
                : "";
        List<String> volume = DriverUsage.reported(plugin, view.nodes().all(), HostPlugin::getVolumeDriversList);
        List<String> network = DriverUsage.reported(plugin, view.nodes().all(), HostPlugin::getNetworkDriversList);
        DriverUsage usage = new DriverUsage(
                view.services().all(), view.volumes().all(), view.networks().all());
        return List.of(
                Cell.of(plugin.getName()),
                Cell.of(plugin.getVersion() + update),
                new DisabledPlugins(view).find(plugin.getBundle()).isPresent()
                        ? Cell.of("Disabled")
                        : Cell.state(
                                running + "/" + view.nodes().size(),
                                failures.isEmpty() ? Cell.State.GOOD : Cell.State.BAD),
                Cell.of(failures.stream()
                        .findFirst()
                        .map(first -> first.node() + ": " + first.problem())
                        .orElse("")),
                Cell.of(Stream.concat(volume.stream(), network.stream()).collect(Collectors.joining(", "))),
                Cell.of(String.join(", ", usage.users(volume, network))));
    }
}
