package org.skep.git;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.SecretReferences;
import org.skep.api.swarm.Swarm;

/** Declares the secrets of the repositories and webhooks. */
@Component
public final class GitSecrets implements SecretReferences {
    private final Swarm swarm;

    @Activate
    public GitSecrets(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Optional<Set<String>> findServices(String secret) {
        return Optional.of(Set.of());
    }

    @Override
    public List<Use> ofResources() {
        return GitStack.all(swarm.localView()).stream()
                .filter(stack -> !SyncController.isRemoved(stack))
                .flatMap(stack -> Stream.of(
                                stack.source().secret(),
                                stack.source().caSecret(),
                                stack.source().webhookSecret())
                        .filter(secret -> !secret.isEmpty())
                        .map(secret -> new Use(secret, "the Git deploy of stack " + stack.name())))
                .toList();
    }
}
