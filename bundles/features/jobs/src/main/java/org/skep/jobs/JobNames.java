package org.skep.jobs;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Candidates;
import org.skep.api.swarm.Swarm;

/** The names of all scheduled and on-demand jobs. */
@Component(service = Candidates.class)
public final class JobNames extends Candidates {

    private final Swarm swarm;

    @Activate
    public JobNames(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    protected List<String> values() {
        try {
            return Job.all(swarm.localView()).stream().map(Job::name).toList();
        } catch (SkepException e) {
            return List.of();
        }
    }
}
