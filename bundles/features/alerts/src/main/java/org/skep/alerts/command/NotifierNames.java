package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.state.Notifier;
import org.skep.api.command.Candidates;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;

/** Completes the names of notifiers. */
@Component(service = Candidates.class)
public final class NotifierNames extends Candidates {

    private final Swarm swarm;

    @Activate
    public NotifierNames(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    protected List<String> values() {
        return swarm.findLocalView().stream()
                .flatMap(view -> view.resources(Notifier.TYPE).stream())
                .map(Resource::name)
                .toList();
    }
}
