package org.skep.compose.projects;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.VolumeSpec;

/**
 * Gives stable names to the anonymous volumes that a service or the service's image declares. A recreated container
 * then keeps its data, as with Docker Compose.
 */
record AnonymousVolumes(String project, ServiceSpec.Builder service) {

    /**
     * Names the volumes if the service has exactly one replica. With several replicas the volumes stay anonymous,
     * because the replicas would otherwise share their data.
     *
     * @param imageVolumePaths the volume paths that the image declares
     * @return the volumes to create
     */
    List<VolumeSpec> name(Set<String> imageVolumePaths) {
        if (service.getReplicated().getReplicas() != 1) {
            return List.of();
        }
        ContainerSpec.Builder container = service.getTaskBuilder().getContainerBuilder();
        Set<String> mounted = new HashSet<>();
        container.getMountsList().forEach(mount -> mounted.add(stripTrailingSlashes(mount.getTarget())));
        imageVolumePaths.stream()
                .filter(path -> !mounted.contains(stripTrailingSlashes(path)))
                .sorted()
                .forEach(path ->
                        container.addMountsBuilder().setType(Mount.Type.VOLUME).setTarget(path));
        List<VolumeSpec> named = new ArrayList<>();
        for (Mount.Builder mount : container.getMountsBuilderList()) {
            if (mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty()) {
                mount.setSource(name(mount.getTarget()));
                named.add(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder()
                                .setName(mount.getSource())
                                .putLabels(Stacks.LABEL, project))
                        .build());
            }
        }
        return named;
    }

    static String stripTrailingSlashes(String path) {
        return path.replaceFirst("/+$", "");
    }

    /** Returns a name such as {@code shop_db_var_lib_mysql}. */
    private String name(String path) {
        return service.getAnnotations().getName() + path.replaceAll("[^a-zA-Z0-9.-]+", "_");
    }
}
