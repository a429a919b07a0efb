package org.skep.api.runtime;

import java.util.function.Consumer;
import org.skep.api.SkepException;

/** Copies images from this node's Docker Engine to the swarm's {@link SwarmRegistry}. Works only on a manager. */
public interface ImagePusher {

    /**
     * Pushes the local image with this name. An interrupt cancels the push.
     *
     * @param image a name without a digest
     * @param output receives progress messages, line by line
     * @return the name with the digest of the stored image, and the image's platforms
     * @throws SkepException if the push fails
     */
    ResolvedImage push(SwarmImageName image, Consumer<String> output) throws InterruptedException;
}
