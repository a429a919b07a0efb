package org.skep.git;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Candidates;
import org.skep.api.swarm.Swarm;

/** Completes the names of the stacks that are deployed from Git. */
@Component(service = Candidates.class)
public final class GitStackNames extends Candidates {

    private final Swarm swarm;

    @Activate
    public GitStackNames(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    protected List<String> values() {
        try {
            return GitStack.all(swarm.localView()).stream().map(GitStack::name).toList();
        } catch (SkepException e) {
            return List.of();
        }
    }
}
