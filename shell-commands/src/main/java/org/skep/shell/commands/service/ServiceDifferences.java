package org.skep.shell.commands.service;

import org.skep.api.command.Differences;
import org.skep.command.support.field.SpecChanges;
import org.skep.control.FileDefaults;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ServiceSpec;

/** Compares a stored service with the flags of {@code service create}, except for the parts that the swarm adds. */
final class ServiceDifferences {

    private ServiceDifferences() {}

    static Differences between(ServiceSpec stored, ServiceSpec requested) {
        ServiceSpec.Builder existing = comparable(stored);
        ContainerSpec.Builder container = existing.getTaskBuilder().getContainerBuilder();
        String image = requested.getTask().getContainer().getImage();
        if (container.getImage().startsWith(image + "@")) {
            container.setImage(image);
        }
        return new Differences(
                SpecChanges.between(existing.build(), comparable(requested).build()));
    }

    private static ServiceSpec.Builder comparable(ServiceSpec spec) {
        ServiceSpec.Builder builder = spec.toBuilder();
        builder.getAnnotationsBuilder().clearTaskPorts();
        // The platforms come from the registry.
        builder.getTaskBuilder().getPlacementBuilder().clearPlatforms();
        ContainerSpec.Builder container = builder.getTaskBuilder().getContainerBuilder();
        container
                .getSecretsBuilderList()
                .forEach(secret ->
                        secret.clearSecretId().setFile(FileDefaults.apply(secret.getFile(), secret.getSecretName())));
        container
                .getConfigsBuilderList()
                .forEach(config ->
                        config.clearConfigId().setFile(FileDefaults.apply(config.getFile(), config.getConfigName())));
        return builder;
    }
}
