package org.skep.shell.commands.stack;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.stack.ProjectProblems;
import org.skep.compose.reader.ComposeReader.Joined;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack config}: prints the merged Compose files. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack config")
@Needs(Permission.READ)
@StackScoped
@Command(name = "config", description = "Output the final config file, after doing merges and interpolations")
public final class StackConfig implements ShellCommand {

    @Recorded
    @Parameters(
            arity = "0..1",
            paramLabel = "DIRECTORY|-",
            description =
                    "Project directory, or - to read a Compose file or a project archive (\"tar c .\") from standard input")
    private String directory = "";

    @Mixin
    private StackFileOptions fileOptions = new StackFileOptions();

    @Option(names = "--skip-interpolation", description = "Do not interpolate variables")
    private boolean skipInterpolation;

    @Override
    public Outcome run(Session session) {
        Joined merged = fileOptions.merge(session, directory, !skipInterpolation);
        return ProjectProblems.report(merged.problems(), session).orElseGet(() -> Outcome.document(merged.tree()));
    }
}
