package org.skep.control.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.control.Images;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.control.ControlGrpc;

/** Fake registries that a test populates. By default, the runtime does not support registries. */
public final class FakeRegistries implements Images {

    /** Credentials by registry. */
    public final Map<String, String> logins = new TreeMap<>();

    /** Resolved images by reference. */
    public final Map<String, ResolvedImage> images = new TreeMap<>();

    /** The resolved references, and whether each used a login. */
    public final List<String> resolved = new ArrayList<>();

    /** The error for every registry request. */
    public Optional<SkepException> failure = Optional.empty();

    /** Whether credentials can be checked. */
    public boolean verifiesCredentials;

    FakeRegistries(FakeLeader leader) {
        leader.onChange(
                ControlGrpc.getLoginMethod(), request -> logins.put(request.getRegistry(), request.getCredentials()));
        leader.onChange(ControlGrpc.getLogoutMethod(), request -> {
            if (logins.remove(request.getRegistry()) == null) {
                throw SkepException.user("NOT_FOUND", "the swarm is not logged in to " + request.getRegistry(), "");
            }
        });
    }

    @Override
    public Optional<ResolvedImage> resolve(String image, boolean withLogin) {
        resolved.add(image + (withLogin ? " with login" : ""));
        failure.ifPresent(reason -> {
            throw reason;
        });
        return Optional.ofNullable(images.get(image));
    }

    @Override
    public void pull(String image, NodeImages here) throws InterruptedException {
        here.pull(image, logins.getOrDefault(RegistryLogins.registryOf(image), ""));
    }

    @Override
    public Optional<RegistryCredentials> verify(RegistryCredentials credentials) {
        failure.ifPresent(reason -> {
            throw reason;
        });
        return verifiesCredentials ? Optional.of(credentials) : Optional.empty();
    }

    @Override
    public void build(ImageBuild build, NodeImages here, Consumer<String> output) throws InterruptedException {
        here.build(build, logins, output);
    }
}
