package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.feature.BuildOverrides;
import org.skep.command.support.stack.ProjectEngine;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.compose.Project;
import org.skep.compose.projects.ProjectImages;
import org.skep.compose.projects.ServiceSelection;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.feature.Features;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code compose build}: builds the images of services that have a {@code build} section. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("compose build")
@Needs(Permission.MANAGE_SERVICES)
@Command(name = "build", description = "Build the images of services on this node")
public final class ComposeBuild extends ServicesCommand {

    @Option(names = "--no-cache", description = "Do not use the build cache")
    private boolean noCache;

    @Option(names = "--pull", description = "Always pull newer base images")
    private boolean pull;

    @Option(names = "--build-arg", paramLabel = "KEY=VALUE", description = "Set a build argument; repeatable")
    private List<String> args = List.of();

    @Option(
            names = {"-q", "--quiet"},
            hidden = true,
            description = "Ignored; build output is always shown")
    void quiet(boolean ignored) {
        // Accepted for compatibility with Docker Compose.
    }

    private final List<NodeImages> imageEngines;
    private final Features features;

    @Activate
    public ComposeBuild(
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
        Optional<Outcome> failure = ProjectProblems.report(loaded.problems(), session);
        if (failure.isPresent()) {
            return failure.get();
        }
        ProjectImages images = new ProjectImages(ProjectEngine.of(imageEngines, control, session), features);
        Project selected = new ServiceSelection(services, /* noDeps= */ true).applyTo(loaded);
        images.build(
                loaded.services(),
                selected.services().keySet(),
                new BuildOverrides(noCache, pull, buildArguments(session)));
        return Outcome.done();
    }

    /** An argument without a value is taken from the user's environment. */
    private Map<String, String> buildArguments(Session session) {
        return args.stream()
                .map(arg -> arg.split("=", 2))
                .collect(Collectors.toMap(
                        arg -> arg[0],
                        arg -> arg.length == 2
                                ? arg[1]
                                : session.environment(arg[0]).orElse(""),
                        (earlier, later) -> later));
    }
}
