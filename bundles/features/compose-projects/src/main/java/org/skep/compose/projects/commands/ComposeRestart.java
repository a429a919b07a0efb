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
import picocli.CommandLine.Option;

/** {@code compose restart}: stops services and starts their containers again. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose restart")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "restart", description = "Restart services")
public final class ComposeRestart extends ServicesCommand {

    @Mixin
    private StopTimeoutOption stopTimeout = new StopTimeoutOption();

    @Option(names = "--no-deps", description = "Do not restart dependent services")
    private boolean noDeps;

    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;

    @Activate
    public ComposeRestart(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, containerEngines, InstantSource.system());
    }

    ComposeRestart(Control control, List<NodeContainers> containerEngines, InstantSource clock) {
        super(control);
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new ComposeProjects(control, containerEngines, clock, session)
                .restart(servicesToChange(session), services, noDeps, stopTimeout.timeout());
        return Outcome.done();
    }
}
