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

/** {@code compose unpause}: resumes paused services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose unpause")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "unpause", description = "Unpause services")
public final class ComposeUnpause extends ServicesCommand {

    private final List<NodeContainers> containerEngines;

    @Activate
    public ComposeUnpause(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        super(control);
        this.containerEngines = containerEngines;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new LocalContainers(servicesToChange(session), containerEngines).setPaused(services, /* paused= */ false);
        return Outcome.done();
    }
}
