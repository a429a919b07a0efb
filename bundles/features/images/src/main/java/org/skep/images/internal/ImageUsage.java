package org.skep.images.internal;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Swarm;

/** Reports the repositories, whose images no manager would replicate. */
@Component
public final class ImageUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public ImageUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        return swarm.localView().resources(StoredManifest.TYPE).stream()
                .map(manifest ->
                        new Use("org.skep.images", "image " + manifest.value().repository()))
                .toList();
    }
}
