package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Project;
import org.skep.compose.projects.ProjectImages;
import org.skep.compose.projects.ServiceSelection;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code compose pull}: pulls the images of a project's services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose pull")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "pull", description = "Pull the images of services onto this node")
public final class ComposePull extends ServicesCommand {

    @Option(names = "--ignore-buildable", description = "Skip images that can be built")
    private boolean ignoreBuildable;

    @Option(names = "--ignore-pull-failures", description = "Succeed even if images cannot be pulled")
    private boolean ignoreFailures;

    @Option(names = "--include-deps", description = "Also pull the images of the services' dependencies")
    private boolean includeDependencies;

    @Option(
            names = {"-q", "--quiet"},
            hidden = true,
            description = "Ignored; pull progress is never shown")
    void quiet(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    private final List<NodeImages> imageEngines;
    private final Features features;

    @Activate
    public ComposePull(
            @Reference Control control,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<NodeImages> imageEngines,
            @Reference Features features) {
        super(control);
        this.imageEngines = imageEngines;
        this.features = features;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Project loaded = project.inspect(session, services);
        Optional<Outcome> invalid = ProjectProblems.report(loaded.problems(), session);
        if (invalid.isPresent()) {
            return invalid.get();
        }
        List<SkepException> failures = new ProjectImages(ProjectEngine.of(imageEngines, control, session), features)
                .pullAll(
                        new ServiceSelection(services, !includeDependencies)
                                .applyTo(loaded)
                                .services(),
                        StackImages.buildable(loaded.services()),
                        ignoreBuildable);
        if (ignoreFailures) {
            failures.forEach(failure -> session.err().println("warning: " + failure.line()));
            return Outcome.done();
        }
        return new Outcome.Several(List.of(), failures);
    }
}
