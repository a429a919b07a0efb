package org.skep.builds;

import java.util.List;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.compose.Build;

/** Decides which builds of a project may run on this host, and how their images are named. */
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
}
