package org.skep.dispatcher.assignment;

import java.util.HashMap;
import java.util.Map;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Task;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/**
 * Adds the volume driver to a task's named volume mounts, because nodes do not receive the swarm's volumes. The options
 * of an existing volume override those of the mount.
 */
final class VolumeDriverInjector {

    private static final String LOCAL = "local";

    private VolumeDriverInjector() {}

    static Task inject(Task task, View view) {
        ContainerSpec container = task.getSpec().getContainer();
        if (container.getMountsList().stream().noneMatch(VolumeDriverInjector::isNamedVolume)) {
            return task;
        }
        ContainerSpec.Builder filled = container.toBuilder();
        for (int i = 0; i < filled.getMountsCount(); i++) {
            Mount mount = filled.getMounts(i);
            if (isNamedVolume(mount)) {
                filled.setMounts(
                        i,
                        mount.toBuilder()
                                .setVolumeOptions(mount.getVolumeOptions().toBuilder()
                                        .setDriverConfig(driver(mount, view))
                                        .putAllLabels(labels(mount, view))));
            }
        }
        return task.toBuilder()
                .setSpec(task.getSpec().toBuilder().setContainer(filled))
                .build();
    }

    private static boolean isNamedVolume(Mount mount) {
        return mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty();
    }

    /** Returns the labels for the engine's volume. They are escaped, because the node expands a mount's labels. */
    private static Map<String, String> labels(Mount mount, View view) {
        Map<String, String> labels = new HashMap<>();
        view.volumes()
                .named(mount.getSource())
                .ifPresent(volume ->
                        labels.putAll(volume.getSpec().getAnnotations().getLabelsMap()));
        labels.keySet().removeAll(mount.getVolumeOptions().getLabelsMap().keySet());
        labels.replaceAll((key, value) -> TaskTemplates.escape(value));
        return labels;
    }

    private static Driver driver(Mount mount, View view) {
        Driver driver = view.volumes()
                .named(mount.getSource())
                .map(volume -> volume.getSpec().getDriver())
                .orElse(mount.getVolumeOptions().getDriverConfig());
        return driver.getName().isEmpty() ? driver.toBuilder().setName(LOCAL).build() : driver;
    }
}
