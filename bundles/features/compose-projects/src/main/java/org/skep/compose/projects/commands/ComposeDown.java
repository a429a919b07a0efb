package org.skep.compose.projects.commands;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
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
import org.skep.protocol.stack.StackChange;
import org.skep.shell.commands.progress.ServiceWaiter;
import org.skep.shell.commands.stack.StackChanges;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code compose down}: removes a project, and optionally its volumes. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose down")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "down", description = "Stop and remove the services and networks of a project")
public final class ComposeDown implements ShellCommand {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Mixin
    private StopTimeoutOption stopTimeout = new StopTimeoutOption();

    @Option(
            names = {"-v", "--volumes"},
            description = "Also remove the project's volumes and their data")
    private boolean removeVolumes;

    @Option(names = "--remove-orphans", hidden = true, description = "Ignored; orphans are always removed")
    void orphans(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    private final Control control;
    private final List<NodeContainers> containerEngines;
    private final InstantSource clock;

    @Activate
    public ComposeDown(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeContainers> containerEngines) {
        this(control, containerEngines, InstantSource.system());
    }

    ComposeDown(Control control, List<NodeContainers> containerEngines, InstantSource clock) {
        this.control = control;
        this.containerEngines = containerEngines;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        String name = project.name(session);
        ComposeProjects projects = new ComposeProjects(control, containerEngines, clock, session);
        if (removeVolumes) {
            projects.requireOwnVolumes(name);
        }
        List<StackChange> removed = projects.remove(name, stopTimeout.timeout());
        StackChanges.progressLines(removed).forEach(session.out()::println);
        session.out().flush();
        new ServiceWaiter(control, clock, Optional.empty()).awaitRemoved(removed, session);
        if (removeVolumes) {
            return projects.removeVolumes(name);
        }
        return removed.isEmpty() ? Outcome.text("Nothing found in project " + name) : Outcome.done();
    }
}
