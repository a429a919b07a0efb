package org.skep.plugin.host;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.swarm.ImageResolver;
import org.skep.control.Control;
import org.skep.control.access.Principal;
import org.skep.protocol.ContainerSpec;

/** Resolves the image tags of services through this node's runtime. */
@Component
public final class ControlImageResolver implements ImageResolver {

    private final Control control;

    @Activate
    public ControlImageResolver(@Reference Control control) {
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public String newestDigest(String serviceId) {
        ContainerSpec container =
                control.services().get(serviceId).getSpec().getTask().getContainer();
        String tag = container.getImage().replaceFirst("@.*", "");
        return control.images()
                .resolve(tag, !container.getPullOptions().getRegistry().isEmpty())
                .map(image -> image.reference().replaceFirst(".*@", ""))
                .orElseThrow(() -> SkepException.state(
                        "NOT_SUPPORTED",
                        "cannot resolve " + tag + ": this manager's runtime does not use registries",
                        ""));
    }
}
