package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.Control;
import org.skep.protocol.NodeRole;

/** The host names of the workers. */
@Component(service = Candidates.class)
public final class WorkerNames extends NameCandidates {

    @Activate
    public WorkerNames(@Reference Control control) {
        super(() -> NodeNames.of(control, node -> node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_WORKER)
                .toList());
    }
}
