package org.skep.shell.commands.bundle;

import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.plugins.BundleInfo;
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

    @Recorded
    @Parameters(paramLabel = "FILE", description = "JAR file, or '-' for standard input")
    private String file;

    @Mixin
    private DryRunOption options = new DryRunOption();

    @Mixin
    private BundleTimeoutOption timeout = new BundleTimeoutOption();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    @Activate
    public BundleInstall(@Reference Plugins plugins) {
        this.plugins = plugins;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        byte[] jar = session.read(file, JarFiles.MAX_SIZE);
        Plugins.Identity requested = plugins.identify(file, jar);
        Optional<BundleInfo> existing = ifNotExists.existing(() -> plugins.bundles().stream()
                .filter(bundle -> bundle.name().equals(requested.name()))
                .findFirst());
        if (existing.isEmpty()) {
            return options.apply(plugins.install(file, jar, timeout.value()), session);
        }
        Differences.NONE
                .compare("the version", existing.get().version(), requested.version())
                .warn(session, "bundle " + requested.name(), "see \"bundle update\"");
        return Outcome.text(requested.name() + " " + existing.get().version() + " is already installed, and "
                + existing.get().state());
    }
}
