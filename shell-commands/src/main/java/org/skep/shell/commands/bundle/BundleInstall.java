package org.skep.shell.commands.bundle;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.plugins.Plugins;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code bundle install FILE}: prints the planned changes, then applies them. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("bundle install")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "install", description = "Install and start a bundle on this node")
public final class BundleInstall implements ShellCommand {

    private final Plugins plugins;

    @Parameters(paramLabel = "FILE", description = "JAR file on this host, or '-' for standard input")
    private String file;

    @Mixin
    private DryRunOption options = new DryRunOption();

    @Mixin
    private StartTimeoutOption timeout = new StartTimeoutOption();

    @Activate
    public BundleInstall(@Reference Plugins plugins) {
        this.plugins = plugins;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return options.apply(plugins.install(file, session.read(file, JarFiles.MAX_SIZE), timeout.value()), session);
    }
}
