package org.skep.compose.projects.commands;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeContainers;
import org.skep.compose.projects.LocalContainers;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;

/** {@code compose pause}: pauses the containers of services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose pause")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "pause", description = "Pause services")
public final class ComposePause extends ServicesCommand {

    private final List<NodeContainers> containerEngines;

    @Activate
    public ComposePause(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        super(control);
        this.containerEngines = containerEngines;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new LocalContainers(servicesToChange(session), containerEngines).setPaused(services, /* paused= */ true);
        return Outcome.done();
    }
}
