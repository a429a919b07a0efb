package org.skep.migration;

import static org.skep.migration.EngineJson.text;

import java.util.List;
import java.util.regex.Pattern;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.template.task.TaskTemplates;

/** Resolves the named volumes and host paths of a service's slot, whose names may be templates. */
final class SlotVolumes {
    /** Such a volume is new for every task, so there is no data to keep. */
    private static final Pattern PER_TASK = Pattern.compile("\\.Task\\.(ID|Name)");

    private SlotVolumes() {}

    static List<Mount> named(ServiceSpec spec) {
        return spec.getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME
                        && !mount.getSource().isEmpty()
                        && !PER_TASK.matcher(mount.getSource()).find())
                .toList();
    }

    /** Returns the mounts of a slot on a node, with their templates expanded. */
    static List<Mount> expand(ServiceSpec spec, long slot, SwarmModeNode node) {
        return expand(spec, named(spec), slot, node);
    }

    /** Returns the sources of the bind mounts of a slot on a node. */
    static List<String> hostPaths(ServiceSpec spec, long slot, SwarmModeNode node) {
        List<Mount> binds = spec.getTask().getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.BIND)
                .toList();
        return expand(spec, binds, slot, node).stream().map(Mount::getSource).toList();
    }

    private static List<Mount> expand(ServiceSpec spec, List<Mount> mounts, long slot, SwarmModeNode node) {
        Task.Builder task = Task.newBuilder()
                .setServiceAnnotations(spec.getAnnotations())
                .setSlot(slot)
                .setNodeId(node.id());
        task.getSpecBuilder().getContainerBuilder().addAllMounts(mounts);
        TaskTemplates.NodeFields nodeFields = new TaskTemplates.NodeFields(
                node.hostname(),
                text(node.json(), "Description.Platform.OS"),
                text(node.json(), "Description.Platform.Architecture"));
        return TaskTemplates.expand(task.build(), nodeFields).getMountsList();
    }
}
