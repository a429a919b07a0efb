package org.skep.compose.projects.commands;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.compose.projects.ComposeProjects;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code compose rm}: removes stopped services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose rm")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "rm", description = "Remove stopped services")
public final class ComposeRm extends ServicesCommand {

    @Option(
            names = {"-f", "--force"},
            description = "Do not ask for confirmation")
    private boolean force;

    @Option(
            names = {"-s", "--stop"},
            description = "Stop the services before removing them")
    private boolean stop;

    @Option(
            names = {"-v", "--volumes"},
            hidden = true,
            description = "Ignored; anonymous volumes are always removed")
    void ignoreVolumes(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    private final InstantSource clock;

    @Activate
    public ComposeRm(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ComposeRm(Control control, InstantSource clock) {
        super(control);
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ProjectServices projectServices = servicesToChange(session);
        ComposeProjects projects = new ComposeProjects(control, clock, session);
        if (stop) {
            projects.stop(projectServices, services, Optional.empty());
        }
        List<Service> stopped = projects.findStopped(projectServices, services);
        if (stopped.isEmpty()) {
            return Outcome.text("No stopped services");
        }
        String names = stopped.stream().map(projectServices::name).collect(Collectors.joining(", "));
        if (!force && !new Confirmation(session).confirm("This will remove " + names + ".")) {
            return Outcome.done();
        }
        return Outcome.each(stopped, service -> {
            control.services().remove(service.getId());
            return Outcome.text("Removing " + projectServices.name(service));
        });
    }
}
