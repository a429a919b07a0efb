package org.skep.command.support.feature;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.runtime.SwarmImageName;

/** Records how the stored images were built. Works only on a manager. Thread-safe. */
public interface SwarmBuilds {

    Optional<StoredBuild> find(String stack, String inputs) throws InterruptedException;

    void save(StoredBuild build) throws InterruptedException;

    /**
     * Points a tag at a built image, and records the image's source unless the image has one. The source is the short
     * commit ID or else a short digest. A source works like a tag that never moves, but does not keep its image.
     *
     * @param stack becomes the owner of the repository
     * @param image has a tag and a digest
     */
    void publish(String stack, SwarmImageName image, Optional<String> commit) throws InterruptedException;

    /** Returns the sources of the built images. A key has a digest and no tag. */
    Map<SwarmImageName, String> sources() throws InterruptedException;

    /** Protects the images of the repositories from being pruned, because they are unused until a deploy commits. */
    Reservation reserve(Set<String> repositories) throws InterruptedException;

    /** Closing the reservation ends the protection. */
    interface Reservation extends AutoCloseable {
        @Override
        void close();
    }
}
