package org.skep.compose.projects.commands;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.compose.Project;
import org.skep.compose.reader.ComposeReader.Joined;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code compose config}: prints the merged Compose files. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"compose config", "compose convert"})
@Needs(Permission.READ)
@Command(name = "config", description = "Validate the Compose files of a project and print them merged")
public final class ComposeConfig implements ShellCommand {

    @Mixin
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Option(
            names = {"-q", "--quiet"},
            description = "Only validate the files; print nothing but errors and warnings")
    private boolean quiet;

    @Option(names = "--services", description = "Print only the service names")
    private boolean onlyServices;

    @Option(names = "--images", description = "Print only the image names")
    private boolean onlyImages;

    @Option(names = "--no-interpolate", description = "Do not interpolate variables")
    private boolean noInterpolate;

    @Override
    public Outcome run(Session session) {
        if (onlyServices || onlyImages) {
            Project loaded = project.inspect(session, List.of());
            return ProjectProblems.report(loaded.problems(), session).orElseGet(() -> new Outcome.Text(names(loaded)));
        }
        Joined merged = project.merge(session, !noInterpolate);
        Optional<Outcome> failure = ProjectProblems.report(merged.problems(), session);
        return failure.orElseGet(() -> quiet ? Outcome.done() : Outcome.document(merged.tree()));
    }

    private List<String> names(Project loaded) {
        return onlyServices
                ? List.copyOf(loaded.services().keySet())
                : loaded.services().values().stream()
                        .map(service -> service.spec().getTask().getContainer().getImage())
                        .distinct()
                        .toList();
    }
}
