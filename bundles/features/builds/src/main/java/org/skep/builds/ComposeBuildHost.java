package org.skep.builds;

import java.util.List;
import java.util.Map;
import org.skep.compose.Build;
import org.skep.compose.Service;
import org.skep.control.HostAccessGuard;

/** Builds a Compose project under the image names of its services. */
record ComposeBuildHost(Map<String, Service> services, HostAccessGuard hostAccess) implements BuildHost {

    @Override
    public List<String> imageNames(String service) {
        return List.of(services.get(service).spec().getTask().getContainer().getImage());
    }

    @Override
    public void check(String service, Build build) {
        hostAccess.buildImage(service);
    }
}
