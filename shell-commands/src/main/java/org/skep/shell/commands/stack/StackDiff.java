package org.skep.shell.commands.stack;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.feature.SwarmBuilds;
import org.skep.command.support.stack.ExternalResourceCheck;
import org.skep.command.support.stack.ImageOptions;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.command.support.stack.StackChanges;
import org.skep.command.support.stack.StackImages;
import org.skep.command.support.stack.StackSpecs;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.plugin.ServiceOptions;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack diff}: shows the changes that a deploy would make. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack diff")
// Requires more than read access, because a user could guess a secret's content by diffing candidate values against it.
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "diff", description = "Show what a deploy would create, change, restart and remove")
public final class StackDiff implements ShellCommand {

    @Parameters(
            index = "0",
            paramLabel = "STACK",
            description = "Name of the stack",
            completionCandidates = StackNames.class)
    private String stack;

    @Recorded
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DIRECTORY|-",
            description =
                    "Project directory, or - to read a Compose file or a project archive (\"tar c .\") from standard input")
    private String directory = "";

    @Mixin
    private StackFileOptions fileOptions = new StackFileOptions();

    @Mixin
    private ImageOptions imageOptions = new ImageOptions();

    @Option(names = "--prune", description = "Also show what \"stack deploy --prune\" would remove")
    private boolean prune;

    @Mixin
    private ListOptions options = new ListOptions();

    private final Control control;
    private final ServiceOptions serviceOptions;
    private final List<SwarmBuilds> builds;

    @Activate
    public StackDiff(
            @Reference Control control,
            @Reference ServiceOptions serviceOptions,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<SwarmBuilds> builds) {
        this.builds = builds;
        this.control = control;
        this.serviceOptions = serviceOptions;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Project loadedProject = fileOptions.read(session, stack, directory, serviceOptions.all());
        Optional<Outcome> failure = ProjectProblems.report(loadedProject.problems(), session)
                .or(() -> ExternalResourceCheck.check(loadedProject, control));
        if (failure.isPresent()) {
            return failure.get();
        }
        Project project =
                DefaultNetwork.omitIfUnsupported(StackImages.keepBuiltImages(loadedProject, control), control, session);
        List<ServiceSpec> services = imageOptions.resolveImages(StackSpecs.services(project), control, session);
        StackSpec spec = StackSpecs.of(project, StackImages.withSources(project.name(), services, control, builds));
        List<StackChange> changes = control.stacks().dryRun(stack, spec, prune);
        StackChanges.printWarnings(changes, session);
        return options.format().isEmpty() && !options.quiet()
                ? StackChanges.diffOutcome(changes)
                : StackChanges.table(changes, options);
    }
}
