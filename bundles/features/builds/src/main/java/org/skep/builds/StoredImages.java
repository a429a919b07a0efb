package org.skep.builds;

import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.ImagePusher;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.control.Images;

/** The built images in the swarm's registry. */
record StoredImages(Images registry, ImagePusher pusher, ProjectEngine engine) {

    /** @param digest identifies the image if the repository had the image before */
    ResolvedImage store(SwarmImageName name, Optional<String> digest) throws InterruptedException {
        Optional<ResolvedImage> existing = digest.map(name::withDigest).flatMap(this::find);
        if (existing.isPresent()) {
            return existing.get();
        }
        engine.print("Storing " + name);
        return pusher.push(name, engine::print);
    }

    /** Returns empty if the image was removed, or its content is missing after a restore. */
    Optional<ResolvedImage> find(SwarmImageName image) {
        try {
            return registry.resolve(image.toString(), false);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** An image is unused until the deploy, so {@code image rm} can remove the image during a later build. */
    void checkStillStored(String key, ResolvedImage image) {
        try {
            registry.resolve(image.reference(), false);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            throw SkepException.state(
                    ErrorCodes.NOT_FOUND,
                    "cannot deploy " + key + ": its image " + image.reference() + " was removed during the build",
                    "run the command again");
        }
    }
}
