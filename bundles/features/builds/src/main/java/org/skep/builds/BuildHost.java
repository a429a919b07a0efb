package org.skep.builds;

import java.util.List;
import java.util.Optional;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.compose.Build;

/** Decides how the builds of a project use this host: which files they may read, and how their images are named. */
interface BuildHost {

    /** Returns the names of a service's image, apart from {@code build.tags}. The first name is the main one. */
    List<String> imageNames(String service);

    /** Throws if the user may not run the build. */
    void check(String service, Build build);

    /** Throws if the user may not read one of the images of the build. */
    default void checkImages(String service, ImageBuild build, NodeImages engine) {}

    /** Whether the user may read the credentials of the host's proxies. */
    default boolean sharesProxyCredentials() {
        return true;
    }

    /** Returns the absolute path of a context directory. Throws if the user may not read the directory. */
    String locateContext(String service, String directory);

    /** Returns the absolute path of a secret's file, or empty if the file is not on this host. */
    Optional<String> locateSecret(String file);
}
