package org.skep.shell.commands.bundle;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.plugins.BundleChange;
import org.skep.plugins.Plugins;
import org.skep.shell.commands.plugin.DriverUsers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code bundle uninstall BUNDLE}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("bundle uninstall")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "uninstall", description = "Remove a bundle")
public final class BundleUninstall implements ShellCommand {

    private final Plugins plugins;
    private final Control control;

    @Parameters(
            paramLabel = "BUNDLE",
            description = "Bundle ID or symbolic name",
            completionCandidates = BundleNames.class)
    private String bundle;

    @Mixin
    private DryRunOption options = new DryRunOption();

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    @Activate
    public BundleUninstall(@Reference Plugins plugins, @Reference Control control) {
        this.control = control;
        this.plugins = plugins;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (ifExists.isSet()
                && plugins.bundles().stream()
                        .noneMatch(info -> info.name().equals(bundle)
                                || String.valueOf(info.id()).equals(bundle))) {
            return Outcome.done();
        }
        BundleChange change = plugins.uninstall(bundle);
        driverWarnings().forEach(warning -> session.err().println("WARNING! " + warning));
        return options.apply(change, session);
    }

    /** The command must also work on a worker, and without a leader. */
    private List<String> driverWarnings() {
        try {
            return new DriverUsers(control).describe(plugins.drivers(bundle));
        } catch (SkepException e) {
            return List.of("Cannot list the services that use the bundle's drivers: " + e.getMessage());
        }
    }
}
