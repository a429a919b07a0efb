package org.skep.shell.commands.plugin;

import java.util.ArrayList;
import java.util.List;
import org.skep.control.Control;
import org.skep.daemon.SwarmBundles.Drivers;
import org.skep.protocol.Node;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rules.DriverUsage;

/** Finds the services that use the drivers of a plug-in. */
public record DriverUsers(Control control) {

    /** Returns the drivers that any node reports for the plug-in. */
    static Drivers reported(SwarmPlugin plugin, List<Node> nodes) {
        return new Drivers(
                DriverUsage.reported(plugin, nodes, HostPlugin::getVolumeDriversList),
                DriverUsage.reported(plugin, nodes, HostPlugin::getNetworkDriversList));
    }

    List<String> services(Drivers drivers) {
        return usage().users(drivers.volume(), drivers.network());
    }

    /** Returns one sentence for each driver that services use. */
    public List<String> describe(Drivers drivers) {
        if (drivers.volume().isEmpty() && drivers.network().isEmpty()) {
            return List.of();
        }
        DriverUsage usage = usage();
        List<String> lines = new ArrayList<>();
        for (String driver : drivers.volume()) {
            lines.addAll(describe("Volume driver " + driver, usage.users(List.of(driver), List.of())));
        }
        for (String driver : drivers.network()) {
            lines.addAll(describe("Network driver " + driver, usage.users(List.of(), List.of(driver))));
        }
        return lines;
    }

    private static List<String> describe(String driver, List<String> names) {
        return names.isEmpty()
                ? List.of()
                : List.of(driver + " is used by " + (names.size() == 1 ? "service " : "services ")
                        + String.join(", ", names) + ". New tasks cannot start without the driver.");
    }

    private DriverUsage usage() {
        return new DriverUsage(
                control.services().list(),
                control.volumes().list(),
                control.networks().list());
    }
}
