package org.skep.shell.commands.plugin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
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
import org.skep.api.util.Sha256;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.MavenRepository;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.plugin.SwarmPlugin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code plugin install}: installs a bundle on all nodes, including nodes that join later. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("plugin install")
@Needs(Permission.MANAGE_PLUGINS)
@Command(name = "install", description = "Install one or more plugins on every node of the swarm")
public final class PluginInstall implements ShellCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);

    @Recorded
    @Parameters(arity = "1..*", paramLabel = "FILE|URL|-", description = JarSource.HELP)
    private List<String> files;

    @Recorded
    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the first plugin (default: the bundle's name)")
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
        Map<String, byte[]> jars = source.read(files, repository, session);
        Iterator<SwarmBundles.Description> descriptions =
                check(jars, control, bundles).iterator();
        List<Outcome> outcomes = new ArrayList<>();
        List<SwarmPlugin> plugins = new ArrayList<>();
        List<byte[]> newJars = new ArrayList<>();
        for (byte[] jar : jars.values()) {
            SwarmBundles.Description bundle = descriptions.next();
            boolean named = outcomes.isEmpty() && plugins.isEmpty() && !name.isEmpty();
            SwarmPlugin plugin =
                    withBundleMetadata(SwarmPlugin.newBuilder().setName(named ? name : bundle.name()), bundle);
            Optional<SwarmPlugin> existing = ifNotExists.existing(() -> control.plugins().list().stream()
                    .filter(installed -> installed.getName().equals(plugin.getName()))
                    .findFirst());
            if (existing.isPresent()) {
                outcomes.add(keep(existing.get(), plugin, jar, session));
            } else {
                plugins.add(waitOptions.withStartTimeout(plugin));
                newJars.add(jar);
            }
        }
        if (!plugins.isEmpty()) {
            outcomes.add(
                    waitOptions.apply(control, session, () -> control.plugins().change(plugins, newJars)));
        }
        return Outcome.each(outcomes, outcome -> outcome);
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
        waitOptions.apply(control, session, () -> List.of(existing));
        return Outcome.text(existing.getName() + " " + existing.getVersion() + " is already installed, and runs on "
                + PluginNodeStatus.formatRunningCount(
                                PluginNodeStatus.of(existing, control.nodes().list()))
                        .replace("/", " of ")
                + " nodes");
    }

    /** After {@code plugin rm}, the removed plug-in owns its drivers until this node has uninstalled the bundle. */
    static List<SwarmBundles.Description> check(Map<String, byte[]> jars, Control control, SwarmBundles bundles)
            throws InterruptedException {
        List<String> desired =
                control.plugins().list().stream().map(SwarmPlugin::getBundle).toList();
        WaitLoop.every(POLL_INTERVAL, () -> bundles.present().keySet())
                .timeout(REMOVAL_TIMEOUT)
                .until(desired::containsAll);
        return bundles.check(jars);
    }

    static SwarmPlugin withBundleMetadata(SwarmPlugin.Builder plugin, SwarmBundles.Description bundle) {
        return plugin.setBundle(bundle.name())
                .setVersion(bundle.version())
                .setDescription(bundle.summary())
                .build();
    }
}
