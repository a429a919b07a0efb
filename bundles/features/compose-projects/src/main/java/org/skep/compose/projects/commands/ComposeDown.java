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
import org.skep.compose.Project;
import org.skep.compose.projects.ComposeProjects;
import org.skep.compose.projects.ProjectRemover;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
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
            description = "Also remove the volumes of the Compose files, and their data")
    private boolean removeVolumes;

    @Option(names = "--remove-orphans", description = "Also remove services that are not in the Compose files")
    private boolean removeOrphans;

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
        Optional<Project> file = project.readUnlessOnlyNamed(session, List.of());
        return new ProjectRemover(
                        new ComposeProjects(control, containerEngines, clock, session),
                        file.map(Project::name).orElseGet(() -> project.name(session)),
                        file)
                .remove(new ProjectRemover.Options(removeVolumes, removeOrphans, stopTimeout.timeout()));
    }
}
