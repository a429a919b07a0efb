package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.Alert;
import org.skep.api.command.Candidates;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;

/** Completes the names of alerts. */
@Component(service = Candidates.class)
public final class AlertNames extends Candidates {

    private final Swarm swarm;

    @Activate
    public AlertNames(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    protected List<String> values() {
        return swarm.findLocalView().stream()
                .flatMap(view -> view.resources(Alert.TYPE).stream())
                .map(Resource::name)
                .toList();
    }
}
