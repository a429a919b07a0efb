package org.skep.builds;

import java.util.List;
import java.util.Set;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Build;
import org.skep.control.HostAccessGuard;

/**
 * Builds the stack of a user who is limited to stacks. The engine is shared with other stacks, so a build must not read
 * their images, or move a tag that they use.
 */
record LimitedBuildHost(StackBuildHost host, HostAccessGuard guard, StackScope scope) implements BuildHost {

    private static final Set<String> NETWORKS = Set.of("", "default", "none");

    @Override
    public List<String> imageNames(String service) {
        List<String> names = host.imageNames(service);
        return host.project().services().get(service).imageNamed() ? names.subList(0, 1) : names;
    }

    @Override
    public void check(String service, Build build) {
        if (!NETWORKS.contains(build.network())) {
            throw scope.forbidden("build " + service + " on the network " + build.network());
        }
        if (!build.tags().isEmpty()) {
            throw scope.forbidden("build " + service + " with \"tags\"");
        }
        // The images that a remote Dockerfile reads are unknown, and other kinds of URLs can name files of the host.
        if (build.remote() || !build.contexts().values().stream().allMatch(LimitedBuildHost::isCheckable)) {
            throw scope.forbidden("build " + service + " from a URL");
        }
        guard.storeImage(StackImages.storedName(host.project(), service));
        build.cacheFrom().forEach(source -> {
            if (source.contains("=")) {
                throw scope.forbidden("build " + service + " with a cache that is not an image");
            }
            guard.readImage(source);
        });
    }

    private static boolean isCheckable(String context) {
        return Build.isDirectory(context)
                || context.startsWith(Build.SERVICE_CONTEXT)
                || context.startsWith(ImageBuild.IMAGE_CONTEXT);
    }

    @Override
    public void checkImages(String service, ImageBuild build, NodeImages engine) {
        engine.namedImages(build)
                .orElseThrow(
                        () -> SkepException.user(
                                ErrorCodes.FORBIDDEN,
                                "cannot build " + service
                                        + " as a user who is limited to stacks: Skep cannot determine the images that the Dockerfile reads",
                                "name images literally, as $NAME or as ${NAME:-DEFAULT}, and use the standard Dockerfile syntax"))
                .forEach(guard::readImage);
        engine.baseImages(build).forEach(guard::readImage);
    }

    @Override
    public boolean sharesProxyCredentials() {
        return false;
    }
}
