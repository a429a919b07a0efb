package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;

/** The network drivers that are installed on any node. */
@Component(service = Candidates.class)
public final class NetworkDrivers extends NameCandidates {

    @Activate
    public NetworkDrivers(@Reference Control control) {
        super(() -> driverNames(control, "Network"));
    }
}
