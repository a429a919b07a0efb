package org.skep.shell.commands.completion;

import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Candidates;
import org.skep.command.support.completion.NameCandidates;
import org.skep.control.Control;
import org.skep.daemon.PluginCatalog;
import org.skep.protocol.plugin.SwarmPlugin;

/** The names of the built-in and the installed plug-ins. */
@Component(service = Candidates.class)
public final class AllPluginNames extends NameCandidates {

    @Activate
    public AllPluginNames(@Reference Control control, @Reference PluginCatalog catalog) {
        super(() -> Stream.concat(
                        control.plugins().list().stream().map(SwarmPlugin::getName),
                        catalog.builtIn().stream()
                                .filter(plugin -> !plugin.required())
                                .map(PluginCatalog.BuiltIn::name))
                .toList());
    }
}
