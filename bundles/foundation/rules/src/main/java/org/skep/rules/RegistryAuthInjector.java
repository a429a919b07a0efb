package org.skep.rules;

import java.util.Optional;
import java.util.stream.Stream;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Secret;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.reach.ReachRequest;
import org.skep.store.View;

/**
 * Adds registry credentials to a task when it is sent to a node. Stored services and tasks contain no credentials, so
 * each pull uses the latest login.
 */
public final class RegistryAuthInjector {

    private RegistryAuthInjector() {}

    public static Task inject(Task task, View view) {
        ContainerSpec container = task.getSpec().getContainer();
        // The image may have changed. Never send one registry's credentials to another.
        Optional<Secret> login =
                RegistryLogins.hasImage(container.getPullOptions().getRegistry(), container.getImage())
                        ? findLogins(RegistryLogins.registryOf(container.getImage()), view)
                                .findFirst()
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

    /** Returns the stored logins under all names of a registry. The login with the given name comes first. */
    public static Stream<Secret> findLogins(String registry, View view) {
        return RegistryLogins.names(registry).stream()
                .flatMap(name -> view.secrets().named(RegistryLogins.secretName(name)).stream());
    }

    /** Returns the request that makes a node pull the image of such tasks. */
    public static ReachRequest pullRequest(TaskSpec spec, View view) {
        ContainerSpec container =
                inject(Task.newBuilder().setSpec(spec).build(), view).getSpec().getContainer();
        ReachRequest.Builder request = ReachRequest.newBuilder();
        request.getImagePullBuilder()
                .setImage(container.getImage())
                .setRegistryAuth(container.getPullOptions().getRegistryAuth());
        return request.build();
    }
}
