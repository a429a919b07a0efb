package org.skep.compose.projects.commands;

import java.time.InstantSource;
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
import org.skep.compose.projects.ComposeProjects;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code compose stop}: stops services, and keeps their containers for {@code compose start}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose stop")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "stop", description = "Stop services without removing them")
public final class ComposeStop extends ServicesCommand {

    @Mixin
    private StopTimeoutOption stopTimeout = new StopTimeoutOption();

    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;

    @Activate
    public ComposeStop(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, containerEngines, InstantSource.system());
    }

    ComposeStop(Control control, List<NodeContainers> containerEngines, InstantSource clock) {
        super(control);
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new ComposeProjects(control, containerEngines, clock, session)
                .stop(servicesToChange(session), services, stopTimeout.timeout());
        return Outcome.done();
    }
}
