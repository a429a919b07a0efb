package org.skep.control.server.endpoint;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.control.Images;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.authz.ImagePolicy;

/** The registry operations for a user who is limited to stacks, without other stacks' images and registry logins. */
record LimitedImages(Images images, ManagerStore store, StackScope scope) implements Images {

    @Override
    public Optional<ResolvedImage> resolve(String image, boolean useSwarmCredentials) {
        policy().checkRead(image);
        return images.resolve(image, useSwarmCredentials && policy().mayUseLogin(image));
    }

    @Override
    public void pull(String image, NodeImages imageStore) throws InterruptedException {
        policy().checkRead(image);
        imageStore.pull(image, "");
    }

    @Override
    public void build(ImageBuild build, NodeImages imageStore, Consumer<String> output) throws InterruptedException {
        imageStore.build(build, Map.of(), output);
    }

    @Override
    public Optional<RegistryCredentials> verify(RegistryCredentials credentials) {
        throw scope.forbidden("log in to a registry");
    }

    private ImagePolicy policy() {
        return new ImagePolicy(store.localView(), scope);
    }
}
