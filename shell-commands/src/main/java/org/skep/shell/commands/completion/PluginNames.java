package org.skep.shell.commands.completion;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;
import org.skep.protocol.plugin.SwarmPlugin;

/** The names of the swarm's plug-ins. */
@Component(service = Candidates.class)
public final class PluginNames extends NameCandidates {

    @Activate
    public PluginNames(@Reference Control control) {
        super(() -> control.plugins().list().stream().map(SwarmPlugin::getName).toList());
    }
}
