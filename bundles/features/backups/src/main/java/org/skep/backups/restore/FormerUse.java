package org.skep.backups.restore;

import java.util.List;
import java.util.Optional;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/**
 * How the services used a volume at the time of a backup. The restored state lacks the nodes and tasks that show this.
 *
 * @param nameConstraint empty unless the volume's name depends on the node
 */
record FormerUse(List<String> services, String nameConstraint) {

    static FormerUse of(Volume volume, View saved) {
        VolumeUse use = new VolumeUse(saved);
        List<Task> tasks =
                use.tasks(volume).stream().filter(VolumeUse::isActive).toList();
        return new FormerUse(
                tasks.stream()
                        .map(task -> task.getServiceAnnotations().getName())
                        .distinct()
                        .sorted()
                        .toList(),
                tasks.stream()
                        .flatMap(task -> VolumeUse.mounts(task.getSpec()).stream()
                                .filter(mount -> use.name(task, mount).equals(Optional.of(Names.of(volume))))
                                .flatMap(
                                        mount -> saved
                                                .nodes()
                                                .get(task.getNodeId())
                                                .flatMap(node -> nameConstraint(mount, node))
                                                .stream()))
                        .findFirst()
                        .orElse(""));
    }

    private static Optional<String> nameConstraint(Mount mount, Node node) {
        if (mount.getSource().contains(".Node.ID")) {
            return Optional.of("node.id==" + node.getId());
        }
        return mount.getSource().contains(".Node.Hostname")
                ? Optional.of("node.hostname==" + node.getDescription().getHostname())
                : Optional.empty();
    }
}
