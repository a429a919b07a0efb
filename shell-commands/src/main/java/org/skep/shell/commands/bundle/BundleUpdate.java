package org.skep.shell.commands.bundle;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.plugins.Plugins;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code bundle update BUNDLE FILE}: prints the planned changes and restarts, then applies them. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("bundle update")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "update", description = "Update a bundle to a new version")
public final class BundleUpdate implements ShellCommand {

    private final Plugins plugins;

    @Parameters(
            paramLabel = "BUNDLE",
            description = "Bundle ID or symbolic name",
            completionCandidates = BundleNames.class)
    private String bundle;

    @Recorded
    @Parameters(paramLabel = "FILE", description = "JAR file, or '-' for standard input")
    private String file;

    @Mixin
    private DryRunOption options = new DryRunOption();

    @Mixin
    private BundleTimeoutOption timeout = new BundleTimeoutOption();

    @Activate
    public BundleUpdate(@Reference Plugins plugins) {
        this.plugins = plugins;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return options.apply(
                plugins.update(bundle, file, session.read(file, JarFiles.MAX_SIZE), timeout.value()), session);
    }
}
