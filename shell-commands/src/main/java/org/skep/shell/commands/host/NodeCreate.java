package org.skep.shell.commands.host;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.node.NodeConfig;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.NodeRole;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node create}: makes nodes of hosts that have only Linux and SSH. What is there already stays, so a second run repairs. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node create")
@Needs(Permission.MANAGE_NODES)
@Command(name = "create", description = "Bring Skep to hosts over SSH, and have them join; a second run repairs")
public final class NodeCreate implements ShellCommand {

    /** Label of nodes that were made so: where to log in. */
    static final String LABEL = "org.skep.ssh";

    private static final Duration TO_COME_BACK = Duration.ofSeconds(30);

    /** What runs the tasks there. */
    enum Runner {
        DOCKER,
        PROCESS
    }

    @Parameters(
            arity = "1..*",
            paramLabel = "ssh://[USER@]HOST[:PORT]",
            description = "Hosts to log in to, as root or who has sudo")
    private List<String> hosts;

    @Mixin
    private SshFlags ssh = new SshFlags();

    @Option(names = "--manager", description = "Have them join as managers (default: as workers)")
    private boolean manager;

    @Option(
            names = "--install",
            description = "Install what a host lacks, Java or a container engine, from its own packages")
    private boolean install;

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description = "What runs tasks there: ${COMPLETION-CANDIDATES} (default docker)")
    private Runner runtime;

    private final Control control;
    private final NodeConfig node;

    @Activate
    public NodeCreate(@Reference Control control, @Reference NodeConfig node) {
        this.control = control;
        this.node = node;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        List<SshAddress> addresses = hosts.stream().map(SshAddress::parse).toList();
        Clusters.Invitation invitation =
                control.clusters().joinToken(manager ? NodeRole.NODE_ROLE_MANAGER : NodeRole.NODE_ROLE_WORKER, false);
        Preparation preparation = new Preparation(
                OwnProgram.running(),
                OwnProgram.running().fingerprint(),
                control.clusters().get().getId(),
                runtime == null ? "auto" : runtime.name().toLowerCase(Locale.ROOT),
                install,
                "swarm join --token " + invitation.token() + " "
                        + invitation.managers().stream().findFirst().orElse(""));
        return new AtOnce(ssh.login(node.stateDir(), session))
                .each(addresses, address -> address, (host, address) -> create(host, preparation));
    }

    private Outcome create(RemoteHost host, Preparation preparation) throws InterruptedException {
        String id = preparation.of(host);
        new Introduction(control, manager, TO_COME_BACK).of(id, host.address());
        return Outcome.text(host.address().host() + " is node " + id);
    }
}
