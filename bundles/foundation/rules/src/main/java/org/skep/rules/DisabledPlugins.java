package org.skep.rules;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.swarm.ServiceOption;
import org.skep.daemon.DisabledBundles;
import org.skep.protocol.Cluster;
import org.skep.protocol.Driver;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.plugin.DisabledPlugin;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.store.View;

/** The rules for disabled plug-ins: which objects use a plug-in, and that no object starts to use a disabled one. */
public record DisabledPlugins(View view) {

    /** The plug-in that performs the backups, restores and moves that the core stores in a volume. */
    public static final String VOLUMES = "org.skep.volumes";

    /** The plug-in that serves the images that the swarm stores. */
    private static final String IMAGES = "org.skep.images";

    public List<DisabledPlugin> all() {
        return view.cluster().map(Cluster::getDisabledPluginsList).orElse(List.of());
    }

    public Optional<DisabledPlugin> find(String bundle) {
        return all().stream()
                .filter(plugin -> plugin.getBundle().equals(bundle))
                .findFirst();
    }

    /** @param failure the start of the error message */
    public void require(String bundle, String failure) {
        find(bundle).ifPresent(plugin -> {
            throw DisabledBundles.error(failure, plugin.getName());
        });
    }

    /** Returns the services, volumes and networks that use the plug-in's options or drivers. */
    public List<String> users(DisabledPlugin plugin) {
        return Stream.of(
                        view.services().all(),
                        view.volumes().all(),
                        view.networks().all())
                .<Message>flatMap(Collection::stream)
                .filter(object -> uses(object, plugin))
                .map(DisabledPlugins::describe)
                .toList();
    }

    /** Refuses to write an object that starts to use a disabled plug-in. */
    public void check(Message written) {
        for (DisabledPlugin plugin : all()) {
            if (uses(written, plugin)
                    && stored(written).filter(before -> uses(before, plugin)).isEmpty()) {
                throw DisabledBundles.error("cannot store " + describe(written), plugin.getName());
            }
        }
    }

    private Optional<? extends Message> stored(Message object) {
        if (object instanceof Service service) {
            return view.services().get(service.getId());
        }
        return object instanceof Volume volume
                ? view.volumes().get(volume.getId())
                : view.networks().get(((Network) object).getId());
    }

    private static String describe(Message object) {
        if (object instanceof Service service) {
            return "service " + Names.of(service);
        }
        return object instanceof Volume volume ? "volume " + Names.of(volume) : "network " + Names.of((Network) object);
    }

    private static boolean uses(Message object, DisabledPlugin plugin) {
        if (object instanceof Service service) {
            return SpecsInUse.required(service)
                    .anyMatch(spec -> hasOption(spec, plugin)
                            || hasMount(spec, plugin)
                            || plugin.getBundle().equals(IMAGES)
                                    && SwarmImageName.hasHost(
                                            spec.getTask().getContainer().getImage()));
        }
        if (object instanceof Volume volume) {
            return isVolumeDriver(VolumeLocations.driver(volume), plugin)
                    || plugin.getBundle().equals(VOLUMES) && hasDataOperation(volume);
        }
        return object instanceof Network network
                && plugin.getNetworkDriversList()
                        .contains(network.getSpec().getDriverConfig().getName());
    }

    private static boolean hasOption(ServiceSpec spec, DisabledPlugin plugin) {
        return options(plugin).stream()
                .anyMatch(option -> !spec.getAnnotations()
                        .getLabelsOrDefault(option.label(), "")
                        .isBlank());
    }

    private static boolean hasMount(ServiceSpec spec, DisabledPlugin plugin) {
        return spec.getTask().getContainer().getMountsList().stream()
                .anyMatch(mount -> isVolumeDriver(mount.getVolumeOptions().getDriverConfig(), plugin));
    }

    /** The local driver passes volumes of the type NFS to the driver {@code nfs}. */
    private static boolean isVolumeDriver(Driver driver, DisabledPlugin plugin) {
        boolean localNfs = List.of("", VolumeLocations.LOCAL_DRIVER).contains(driver.getName())
                && driver.getOptionsOrDefault("type", "").matches("nfs4?");
        return plugin.getVolumeDriversList().contains(localNfs ? "nfs" : driver.getName());
    }

    private static boolean hasDataOperation(Volume volume) {
        return volume.getSpec().hasBackup()
                || volume.getSpec().getRelocate() == RelocatePolicy.RESTORE
                || volume.hasPendingRestore()
                || volume.hasLock()
                || VolumeLocations.isMoving(volume);
    }

    public static DisabledPlugin.Option record(ServiceOption option) {
        return DisabledPlugin.Option.newBuilder()
                .setName(option.name())
                .setType(option.type().name())
                .setValueName(option.valueName())
                .setComposeKey(option.composeKey())
                .build();
    }

    /** Returns the recorded options. Flags and Compose keys still set their labels, which {@link #check} refuses. */
    public static List<ServiceOption> options(DisabledPlugin plugin) {
        return plugin.getOptionsList().stream()
                .map(option -> new ServiceOption(
                        option.getName(),
                        ServiceOption.Type.valueOf(option.getType()),
                        option.getValueName(),
                        "Requires \"plugin enable " + plugin.getName() + "\"",
                        option.getComposeKey(),
                        false))
                .toList();
    }
}
