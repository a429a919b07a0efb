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
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeContainers;
import org.skep.compose.projects.ComposeProjects;
import org.skep.compose.projects.LocalContainers;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code compose kill}: kills the containers of services, or sends them another signal. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose kill")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "kill", description = "Force services to stop, or send them a signal")
public final class ComposeKill extends ServicesCommand {

    @Recorded
    @Option(
            names = {"-s", "--signal"},
            paramLabel = "SIGNAL",
            description =
                    "Signal to send to the containers, such as SIGHUP (default: SIGKILL, which also stops the service)")
    private String signal = LocalContainers.KILL;

    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;

    @Activate
    public ComposeKill(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, containerEngines, InstantSource.system());
    }

    ComposeKill(Control control, List<NodeContainers> containerEngines, InstantSource clock) {
        super(control);
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new ComposeProjects(control, containerEngines, clock, session)
                .kill(servicesToChange(session), services, signal);
        return Outcome.done();
    }
}
