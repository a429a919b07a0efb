package org.skep.git;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackSource;
import org.skep.api.stack.StackUser;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.SwarmView;
import org.skep.git.remote.GitLocation;
import org.skep.git.remote.Remote;

/**
 * The repository of a stack, as {@code stack deploy --git} has set it up. The names of secrets are empty if unset.
 *
 * @param deployFlags further flags of each deploy
 */
public record Source(
        GitLocation location,
        String secret,
        List<String> hostKeys,
        String caSecret,
        String webhookSecret,
        Duration interval,
        List<String> deployFlags,
        StackUser user) {

    static final ResourceType<Source> TYPE = ResourceType.of(StackSource.RESOURCE_KIND, Source.class);

    /** A commit is in memory several times while it is archived, and the daemon exits if the heap is full. */
    private static final long MAX_DOWNLOAD_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 256 << 20);

    public Source {
        hostKeys = List.copyOf(hostKeys);
        deployFlags = List.copyOf(deployFlags);
    }

    /** Reads the current secrets, after checking that the user still has access. */
    Remote authorize(String stack, StackDeployer deployer, SwarmView view) throws InterruptedException {
        deployer.authorize(
                user,
                stack,
                Stream.of(secret, caSecret, webhookSecret)
                        .filter(name -> !name.isEmpty())
                        .toList());
        read(webhookSecret, view);
        return new Remote(location, read(secret, view), hostKeys, read(caSecret, view), MAX_DOWNLOAD_BYTES);
    }

    private static Optional<SecretValue> read(String name, SwarmView view) {
        return Optional.of(name)
                .filter(set -> !set.isEmpty())
                .map(set -> view.secret(name)
                        .orElseThrow(() -> SkepException.user(
                                ErrorCodes.NOT_FOUND, "secret " + name + " not found", "see \"secret ls\"")));
    }
}
