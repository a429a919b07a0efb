package org.skep.shell.commands.plugin;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.SwarmBundles;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.plugin.SwarmPlugin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code plugin install}: installs a bundle on all nodes, including nodes that join later. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin install")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "install", description = "Install a plugin on every node of the swarm")
public final class PluginInstall implements ShellCommand {

    /** The maximum size of a plug-in in bytes. A larger file is almost certainly the wrong file. */
    static final int MAX_SIZE = 64 << 20;

    @Parameters(paramLabel = "FILE|-", description = "JAR file on this host, or '-' for standard input")
    private String file;

    @Option(names = "--name", paramLabel = "NAME", description = "Plugin name (default: the bundle's name)")
    private String name = "";

    @Mixin
    private PluginWaitOptions waitOptions = new PluginWaitOptions();

    private final Control control;
    private final SwarmBundles bundles;

    @Activate
    public PluginInstall(@Reference Control control, @Reference SwarmBundles bundles) {
        this.control = control;
        this.bundles = bundles;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        byte[] jar = session.read(file, MAX_SIZE);
        // bundles.check() validates the JAR file and returns the metadata of its bundle.
        SwarmPlugin plugin = withBundleMetadata(SwarmPlugin.newBuilder(), bundles.check(file, jar));
        SwarmPlugin named = plugin.toBuilder()
                .setName(name.isEmpty() ? plugin.getBundle() : name)
                .build();
        return waitOptions.apply(
                control, session, () -> control.plugins().install(waitOptions.withStartTimeout(named), jar));
    }

    static SwarmPlugin withBundleMetadata(SwarmPlugin.Builder plugin, SwarmBundles.Description bundle) {
        return plugin.setBundle(bundle.name())
                .setVersion(bundle.version())
                .setDescription(bundle.summary())
                .build();
    }
}
