package org.skep.reboot;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.swarm.PluginUsage;
import org.skep.api.swarm.Swarm;

/** Reports a reboot in progress. */
@Component
public final class RebootUsage implements PluginUsage {

    private final Swarm swarm;

    @Activate
    public RebootUsage(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public List<Use> uses() {
        return Reboot.stored(swarm.localView())
                .filter(reboot -> !reboot.hasEnded())
                .map(reboot -> new Use("org.skep.reboot", "the reboot in progress"))
                .stream()
                .toList();
    }
}
