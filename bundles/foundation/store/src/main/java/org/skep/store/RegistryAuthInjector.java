package org.skep.store;

import java.util.Optional;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Secret;
import org.skep.protocol.Task;

/**
 * Adds registry credentials to a task when it is sent to a node. Stored services and tasks contain no credentials, so
 * each pull uses the latest login.
 */
public final class RegistryAuthInjector {

    private RegistryAuthInjector() {}

    public static Task inject(Task task, View view) {
        ContainerSpec container = task.getSpec().getContainer();
        String registry = container.getPullOptions().getRegistry();
        // The image may have changed. Never send one registry's credentials to another.
        Optional<Secret> login = registry.equals(RegistryLogins.registryOf(container.getImage()))
                ? view.secrets().named(RegistryLogins.secretName(registry))
                : Optional.empty();
        if (login.isEmpty()) {
            return task;
        }
        Task.Builder filled = task.toBuilder();
        filled.getSpecBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(RegistryLogins.header(login.get()));
        return filled.build();
    }
}
