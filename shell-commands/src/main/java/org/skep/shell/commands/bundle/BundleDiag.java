package org.skep.shell.commands.bundle;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.plugins.Plugins;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code bundle diag [BUNDLE]}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("bundle diag")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "diag", description = "Show why bundles or components are not active")
public final class BundleDiag implements ShellCommand {

    private final Plugins plugins;

    @Parameters(
            arity = "0..1",
            paramLabel = "BUNDLE",
            description = "Bundle ID or symbolic name (default: all inactive bundles)",
            completionCandidates = BundleNames.class)
    private String bundle;

    @Mixin
    private ListOptions options = new ListOptions();

    @Activate
    public BundleDiag(@Reference Plugins plugins) {
        this.plugins = plugins;
    }

    @Override
    public Outcome run(Session session) {
        List<String> lines = plugins.diagnose(Optional.ofNullable(bundle));
        if (!options.format().isEmpty() || options.quiet()) {
            return Outcome.table(List.of(Column.<String>of("PROBLEM", "Problem", line -> line)), lines, options);
        }
        return lines.isEmpty()
                ? Outcome.text("all bundles and components are active")
                : Outcome.text(lines.toArray(String[]::new));
    }
}
