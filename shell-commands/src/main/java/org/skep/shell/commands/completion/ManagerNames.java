package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.command.support.completion.NodeNames;
import org.skep.control.Control;
import org.skep.protocol.NodeRole;

/** The host names of the managers. */
@Component(service = Candidates.class)
public final class ManagerNames extends NameCandidates {

    @Activate
    public ManagerNames(@Reference Control control) {
        super(() -> NodeNames.of(control, node -> node.getSpec().getDesiredRole() == NodeRole.NODE_ROLE_MANAGER)
                .toList());
    }
}
