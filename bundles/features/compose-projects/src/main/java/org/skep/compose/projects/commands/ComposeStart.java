package org.skep.compose.projects.commands;

import java.time.InstantSource;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.compose.projects.ComposeProjects;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;

/** {@code compose start}: starts services that were stopped or have exited. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose start")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "start", description = "Start services that were stopped or have exited")
public final class ComposeStart extends ServicesCommand {

    private final InstantSource clock;

    @Activate
    public ComposeStart(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ComposeStart(Control control, InstantSource clock) {
        super(control);
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        new ComposeProjects(control, clock, session).start(servicesToChange(session), services);
        return Outcome.done();
    }
}
