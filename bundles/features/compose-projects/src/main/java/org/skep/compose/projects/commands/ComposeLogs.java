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
import org.skep.command.support.log.LogQueryOptions;
import org.skep.compose.projects.ProjectLogs;
import org.skep.compose.projects.ProjectServices;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code compose logs}: prints the logs of a project's services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose logs")
@Needs(Permission.READ)
@Command(name = "logs", description = "View output from services")
public final class ComposeLogs extends ServicesCommand {

    @Mixin
    private LogQueryOptions queryOptions = new LogQueryOptions();

    @Option(
            names = {"-t", "--timestamps"},
            description = "Show timestamps")
    private boolean timestamps;

    @Option(names = "--no-log-prefix", description = "Do not prefix lines with the container name")
    private boolean noLogPrefix;

    private final InstantSource clock;

    @Activate
    public ComposeLogs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    ComposeLogs(Control control, InstantSource clock) {
        super(control);
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        ProjectServices projectServices = projectServices(session);
        new ProjectLogs(projectServices, session, !noLogPrefix, timestamps)
                .print(projectServices.find(services), queryOptions.query(session, clock.instant()));
        return Outcome.done();
    }
}
