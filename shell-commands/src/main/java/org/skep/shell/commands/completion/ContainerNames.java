package org.skep.shell.commands.completion;

import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.command.Candidates;
import org.skep.api.network.ContainerNetworks;
import org.skep.command.support.completion.NameCandidates;

/** The names of the standalone containers on this host. */
@Component(service = Candidates.class)
public final class ContainerNames extends Candidates {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile ContainerNetworks engine;

    @Override
    protected List<String> values() {
        ContainerNetworks present = engine;
        return present == null ? List.of() : NameCandidates.lookUpSorted(present::containers);
    }
}
