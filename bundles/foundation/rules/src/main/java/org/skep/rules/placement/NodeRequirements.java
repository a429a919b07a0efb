package org.skep.rules.placement;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.skep.api.network.NetworkOptions;
import org.skep.api.runtime.SwarmImageName;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Placement;
import org.skep.protocol.Platform;
import org.skep.protocol.Task;
import org.skep.rules.Constraint;
import org.skep.rules.StockEngine;
import org.skep.rules.volume.ImageVolumeRecords;
import org.skep.store.View;

/**
 * The requirements of a task that do not depend on a node's load. Many services have equal requirements and can share a
 * node pool.
 *
 * @param encrypted whether the task uses an encrypted network
 * @param secretsOrConfigs whether the task uses secrets or configs
 * @param storedImage whether the swarm stores the task's image
 * @param skepdFeature a feature of the task that a stock Docker Engine lacks
 */
public record NodeRequirements(
        Set<Plugin> plugins,
        boolean encrypted,
        boolean secretsOrConfigs,
        boolean storedImage,
        Optional<String> skepdFeature,
        List<Constraint> constraints,
        List<Platform> platforms) {

    /** Every node has this volume driver, even if the node does not list the driver. */
    public static final String LOCAL_VOLUME_DRIVER = "local";

    /** The log driver that disables logging. Engines do not list this driver, so the driver is never required. */
    private static final String NO_LOG_DRIVER = "none";

    /** A driver, with the type and name that nodes report. */
    record Plugin(String type, String name) {
        @Override
        public String toString() {
            return type.toLowerCase(Locale.ROOT) + " driver " + name;
        }
    }

    /** @throws org.skep.rules.InvalidConstraintException if a constraint is invalid */
    static NodeRequirements of(Task task, View view) {
        Placement placement = task.getSpec().getPlacement();
        ContainerSpec container = task.getSpec().getContainer();
        return new NodeRequirements(
                plugins(task, view),
                task.getNetworksList().stream()
                        .map(NetworkAttachment::getNetwork)
                        .anyMatch(network -> isEncrypted(network, view)),
                container.getSecretsCount() + container.getConfigsCount() > 0,
                SwarmImageName.hasHost(container.getImage()),
                skepdFeature(task, view),
                Constraint.parseAll(placement.getConstraintsList()),
                placement.getPlatformsList());
    }

    private static Optional<String> skepdFeature(Task task, View view) {
        // dockerd would cover the stored data with a new anonymous volume.
        return ImageVolumeRecords.hasStoredVolumes(task, view)
                ? Optional.of("an image's VOLUME below a mount")
                : StockEngine.unsupportedFeature(task);
    }

    private static boolean isEncrypted(Network network, View view) {
        if (network.getSpec().getIngress()) {
            return view.cluster()
                    .filter(cluster -> cluster.getSpec().getEncryptIngress())
                    .isPresent();
        }
        return network.getSpansSwarm() && network.getSpec().getDriverConfig().containsOptions(NetworkOptions.ENCRYPTED);
    }

    private static Set<Plugin> plugins(Task task, View view) {
        Set<Plugin> plugins = new LinkedHashSet<>();
        for (Mount mount : task.getSpec().getContainer().getMountsList()) {
            if (mount.getType() == Mount.Type.VOLUME) {
                plugins.add(new Plugin("Volume", volumeDriver(mount, view)));
            }
        }
        plugins.remove(new Plugin("Volume", LOCAL_VOLUME_DRIVER));
        for (NetworkAttachment attachment : task.getNetworksList()) {
            Network network = attachment.getNetwork();
            // The ingress network needs no driver: on nodes without the overlay driver, the routing mesh reaches tasks
            // through host ports.
            if (!network.getSpec().getIngress()) {
                plugins.add(new Plugin("Network", network.getDriverState().getName()));
            }
        }
        String logDriver = task.getLogDriver().getName();
        if (!logDriver.isEmpty() && !logDriver.equals(NO_LOG_DRIVER)) {
            plugins.add(new Plugin("Log", logDriver));
        }
        return plugins;
    }

    public static String volumeDriver(Mount mount, View view) {
        String configured = mount.getVolumeOptions().getDriverConfig().getName();
        if (!configured.isEmpty()) {
            return configured;
        }
        return view.volumes()
                .named(mount.getSource())
                .map(volume -> volume.getSpec().getDriver().getName())
                .filter(name -> !name.isEmpty())
                .orElse(LOCAL_VOLUME_DRIVER);
    }
}
