package org.skep.builds;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.compose.Build;
import org.skep.compose.Service;
import org.skep.control.HostAccessGuard;
import org.skep.control.access.Permission;

/** Builds a Compose project from its files on this host, under the image names of its services. */
record ComposeBuildHost(Map<String, Service> services, HostAccessGuard hostAccess, Session session)
        implements BuildHost {

    @Override
    public List<String> imageNames(String service) {
        return List.of(services.get(service).spec().getTask().getContainer().getImage());
    }

    @Override
    public void check(String service, Build build) {
        hostAccess.buildImage(service);
    }

    @Override
    public String locateContext(String service, String directory) {
        if (!Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    "building from files on this host requires the admin role",
                    "set \"image\" to an existing image instead");
        }
        if (!directory.startsWith("/")) {
            throw SkepException.user(
                    "NO_CONTEXT",
                    "cannot build from a project that was sent on standard input: it has no build context",
                    "run \"compose build\" in the project directory on this host");
        }
        return directory;
    }

    @Override
    public Optional<String> locateSecret(String file) {
        return Optional.of(file).filter(path -> path.startsWith("/"));
    }
}
