package org.skep.shell.commands.plugin;

import java.util.HexFormat;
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
import org.skep.api.node.MavenRepository;
import org.skep.api.node.SwarmBundles;
import org.skep.api.util.Sha256;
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

    @Recorded
    @Parameters(paramLabel = "FILE|URL|-", description = JarSource.HELP)
    private String file;

    @Recorded
    @Option(names = "--name", paramLabel = "NAME", description = "Plugin name (default: the bundle's name)")
    private String name = "";

    @Mixin
    private JarSource source = new JarSource();

    @Mixin
    private PluginWaitOptions waitOptions = new PluginWaitOptions();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final Control control;
    private final SwarmBundles bundles;
    private final MavenRepository repository;

    @Activate
    public PluginInstall(
            @Reference Control control, @Reference SwarmBundles bundles, @Reference MavenRepository repository) {
        this.control = control;
        this.bundles = bundles;
        this.repository = repository;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        byte[] jar = source.read(file, repository, session);
        // bundles.check() validates the JAR file and returns the metadata of its bundle.
        SwarmPlugin plugin = withBundleMetadata(SwarmPlugin.newBuilder(), bundles.check(JarSource.name(file), jar));
        SwarmPlugin named = plugin.toBuilder()
                .setName(name.isEmpty() ? plugin.getBundle() : name)
                .build();
        Optional<SwarmPlugin> existing = ifNotExists.existing(() -> control.plugins().list().stream()
                .filter(installed -> installed.getName().equals(named.getName()))
                .findFirst());
        if (existing.isPresent()) {
            return keep(existing.get(), named, jar, session);
        }
        return waitOptions.apply(
                control, session, () -> control.plugins().install(waitOptions.withStartTimeout(named), jar));
    }

    private Outcome keep(SwarmPlugin existing, SwarmPlugin requested, byte[] jar, Session session)
            throws InterruptedException {
        Differences.NONE
                .compare("the bundle", existing.getBundle(), requested.getBundle())
                .compare("the version", existing.getVersion(), requested.getVersion())
                .addIf(
                        "the file",
                        !existing.getFile().getDigest().endsWith(HexFormat.of().formatHex(Sha256.of(jar))))
                .warn(session, "plugin " + existing.getName(), "see \"plugin update\"");
        waitOptions.apply(control, session, () -> existing);
        return Outcome.text(existing.getName() + " " + existing.getVersion() + " is already installed, and runs on "
                + PluginNodeStatus.formatRunningCount(
                                PluginNodeStatus.of(existing, control.nodes().list()))
                        .replace("/", " of ")
                + " nodes");
    }

    static SwarmPlugin withBundleMetadata(SwarmPlugin.Builder plugin, SwarmBundles.Description bundle) {
        return plugin.setBundle(bundle.name())
                .setVersion(bundle.version())
                .setDescription(bundle.summary())
                .build();
    }
}
