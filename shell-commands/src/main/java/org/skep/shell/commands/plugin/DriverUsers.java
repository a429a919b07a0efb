package org.skep.shell.commands.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.api.node.SwarmBundles.Drivers;
import org.skep.control.Control;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;

/** Finds the services that use the drivers of a plug-in. */
public record DriverUsers(Control control) {

    /** Returns the drivers that any node reports for the plug-in. */
    static Drivers reported(SwarmPlugin plugin, List<Node> nodes) {
        List<HostPlugin> reports = nodes.stream()
                .flatMap(node -> node.getDescription().getPluginsList().stream())
                .filter(report -> report.getId().equals(plugin.getId()))
                .toList();
        return new Drivers(
                reports.stream()
                        .flatMap(report -> report.getVolumeDriversList().stream())
                        .distinct()
                        .toList(),
                reports.stream()
                        .flatMap(report -> report.getNetworkDriversList().stream())
                        .distinct()
                        .toList());
    }

    List<String> services(Drivers drivers) {
        List<Volume> volumes = control.volumes().list();
        List<Network> networks = control.networks().list();
        return control.services().list().stream()
                .filter(service -> volumeDrivers(service, volumes).anyMatch(drivers.volume()::contains)
                        || networkDrivers(service, networks).anyMatch(drivers.network()::contains))
                .map(Names::of)
                .sorted()
                .toList();
    }

    /** Returns one sentence for each driver that services use. */
    public List<String> describe(Drivers drivers) {
        if (drivers.volume().isEmpty() && drivers.network().isEmpty()) {
            return List.of();
        }
        List<Service> services = control.services().list();
        List<Volume> volumes = control.volumes().list();
        List<Network> networks = control.networks().list();
        List<String> lines = new ArrayList<>();
        for (String driver : drivers.volume()) {
            lines.addAll(describe("Volume driver " + driver, services, service -> volumeDrivers(service, volumes)
                    .anyMatch(driver::equals)));
        }
        for (String driver : drivers.network()) {
            lines.addAll(describe("Network driver " + driver, services, service -> networkDrivers(service, networks)
                    .anyMatch(driver::equals)));
        }
        return lines;
    }

    private static List<String> describe(String driver, List<Service> services, Predicate<Service> uses) {
        List<String> names =
                services.stream().filter(uses).map(Names::of).sorted().toList();
        return names.isEmpty()
                ? List.of()
                : List.of(driver + " is used by " + (names.size() == 1 ? "service " : "services ")
                        + String.join(", ", names) + ". New tasks cannot start without the driver.");
    }

    /** The driver of an existing volume overrides the driver of a mount. */
    private static Stream<String> volumeDrivers(Service service, List<Volume> volumes) {
        return service.getSpec().getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .map(mount -> volumes.stream()
                        .filter(volume -> Names.of(volume).equals(mount.getSource()))
                        .map(volume -> volume.getSpec().getDriver())
                        .findFirst()
                        .orElse(mount.getVolumeOptions().getDriverConfig())
                        .getName());
    }

    private static Stream<String> networkDrivers(Service service, List<Network> networks) {
        return service.getSpec().getTask().getNetworksList().stream()
                .flatMap(attachment ->
                        networks.stream().filter(network -> network.getId().equals(attachment.getTarget())))
                .map(network -> network.getSpec().getDriverConfig().getName());
    }
}
