package org.skep.control;

import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;

/** Queries image registries through this node's runtime. A call waits for a registry for up to about 10 seconds. */
public interface Images {

    /**
     * Resolves an image reference to its current digest.
     *
     * @param useSwarmCredentials true to use the swarm's credentials for the image's registry
     * @return empty if this node's runtime does not support registries
     * @throws org.skep.api.SkepException if the registry does not respond or does not have the image
     */
    Optional<ResolvedImage> resolve(String image, boolean useSwarmCredentials);

    /**
     * Pulls an image, using the swarm's credentials for its registry.
     *
     * @param imageStore the image store that receives the image
     * @throws org.skep.api.SkepException if the pull fails
     */
    void pull(String image, NodeImages imageStore) throws InterruptedException;

    /** Builds an image, using the swarm's credentials for its base images. */
    void build(ImageBuild build, NodeImages imageStore, Consumer<String> output) throws InterruptedException;

    /** Returns whether the swarm has a login for the registry that differs from the JSON of these credentials. */
    default boolean hasOtherLogin(String registry, String credentials) {
        return false;
    }

    /**
     * Verifies credentials with their registry.
     *
     * @return the credentials to store; empty if this node's runtime does not support registries
     * @throws org.skep.api.SkepException if the registry rejects the credentials or does not respond
     */
    Optional<RegistryCredentials> verify(RegistryCredentials credentials);
}
