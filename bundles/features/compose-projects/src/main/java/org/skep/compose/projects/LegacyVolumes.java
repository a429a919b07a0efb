package org.skep.compose.projects;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;

/**
 * The named volumes, such as {@code shop_db_var_lib_mysql}, in which version 0.6.0 stored the anonymous volumes of a
 * service with one replica. The service keeps such a volume until the user deletes or renews the volume.
 *
 * @param names the project's volumes that the Compose files do not declare
 */
record LegacyVolumes(Set<String> names, ProjectEngine engine) {

    static LegacyVolumes of(Project project, Control control, ProjectEngine engine) {
        Set<String> names = control.volumes().list().stream()
                .filter(volume -> !volume.getPendingDelete()
                        && project.name()
                                .equals(volume.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")))
                .filter(LegacyVolumes::isUndeclared)
                .map(Names::of)
                .collect(Collectors.toCollection(HashSet::new));
        project.volumes()
                .values()
                .forEach(volume -> names.remove(volume.spec().getAnnotations().getName()));
        return new LegacyVolumes(Set.copyOf(names), engine);
    }

    /** Since version 0.7.0, each volume that a project's file declares gets this label. */
    static boolean isUndeclared(Volume volume) {
        return !volume.getSpec().getAnnotations().containsLabels(ContainerLabels.PROJECT);
    }

    static String name(String service, Mount mount) {
        return service + mount.getTarget().replaceAll("[^a-zA-Z0-9.-]+", "_");
    }

    /**
     * Mounts the service's volumes. A deployed service that does not mount a volume has newer data elsewhere.
     *
     * @param deployed empty if the project is down
     */
    void mount(ServiceSpec.Builder service, Optional<ContainerSpec> deployed, boolean renew)
            throws InterruptedException {
        if (names.isEmpty()) {
            return;
        }
        String serviceName = service.getAnnotations().getName();
        boolean replicated = service.getReplicated().getReplicas() > 1;
        ContainerSpec.Builder container = service.getTaskBuilder().getContainerBuilder();
        for (Mount anonymous : anonymousMounts(container.build())) {
            String name = name(serviceName, anonymous);
            boolean current = deployed.map(spec -> spec.getMountsList().stream()
                            .anyMatch(mount -> mount.getSource().equals(name)))
                    .orElse(!replicated);
            if (!names.contains(name) || !current) {
                continue;
            }
            int index = container.getMountsList().indexOf(anonymous);
            if (renew) {
                engine.print("Volume " + name + " keeps the old data of " + anonymous.getTarget() + ". Run \"volume rm "
                        + name + "\", or \"up\" mounts the volume again after \"down\".");
            } else if (replicated) {
                throw SkepException.state(
                        "VOLUME_SHARED",
                        "cannot scale service " + serviceName + ": its replicas would share volume " + name
                                + ", which version 0.6.0 created for " + anonymous.getTarget(),
                        "add --renew-anon-volumes to start all replicas with new volumes");
            } else if (index >= 0) {
                container.getMountsBuilder(index).setSource(name);
            } else {
                container.addMounts(anonymous.toBuilder().setSource(name));
            }
        }
    }

    /** Includes the image's volumes, in the order of version 0.6.0, so that an unchanged service keeps its container. */
    private List<Mount> anonymousMounts(ContainerSpec container) throws InterruptedException {
        Set<String> targets = container.getMountsList().stream()
                .map(mount -> OneOffSpec.stripTrailingSlashes(mount.getTarget()))
                .collect(Collectors.toSet());
        Stream<Mount> ofImage =
                engine.images().find(container.getImage()).map(NodeImages.Present::volumes).orElse(Set.of()).stream()
                        .filter(path -> !targets.contains(OneOffSpec.stripTrailingSlashes(path)))
                        .sorted()
                        .map(path -> Mount.newBuilder()
                                .setType(Mount.Type.VOLUME)
                                .setTarget(path)
                                .build());
        return Stream.concat(container.getMountsList().stream(), ofImage)
                .filter(mount -> mount.getType() == Mount.Type.VOLUME
                        && mount.getSource().isEmpty())
                .toList();
    }
}
