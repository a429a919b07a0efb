package org.skep.rules;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.SwarmPlugin;

/** Finds the services that use volume and network drivers. */
public record DriverUsage(Collection<Service> services, Collection<Volume> volumes, Collection<Network> networks) {

    /** Returns the drivers that any node reports for the plug-in. */
    public static List<String> reported(
            SwarmPlugin plugin, Collection<Node> nodes, Function<HostPlugin, List<String>> kind) {
        return nodes.stream()
                .flatMap(node -> node.getDescription().getPluginsList().stream())
                .filter(report -> report.getId().equals(plugin.getId()))
                .flatMap(report -> kind.apply(report).stream())
                .distinct()
                .toList();
    }

    /** Returns the sorted names of the services that use any of the drivers. */
    public List<String> users(List<String> volumeDrivers, List<String> networkDrivers) {
        return services.stream()
                .filter(service -> !volumeDrivers.isEmpty()
                                && volumeDrivers(service).anyMatch(volumeDrivers::contains)
                        || !networkDrivers.isEmpty() && networkDrivers(service).anyMatch(networkDrivers::contains))
                .map(Names::of)
                .sorted()
                .toList();
    }

    /** The driver of an existing volume overrides the driver of a mount. */
    private Stream<String> volumeDrivers(Service service) {
        return service.getSpec().getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME)
                .map(mount -> volumes.stream()
                        .filter(volume -> Names.of(volume).equals(mount.getSource()))
                        .map(volume -> volume.getSpec().getDriver())
                        .findFirst()
                        .orElse(mount.getVolumeOptions().getDriverConfig())
                        .getName());
    }

    private Stream<String> networkDrivers(Service service) {
        return service.getSpec().getTask().getNetworksList().stream()
                .flatMap(attachment ->
                        networks.stream().filter(network -> network.getId().equals(attachment.getTarget())))
                .map(network -> network.getSpec().getDriverConfig().getName());
    }
}
