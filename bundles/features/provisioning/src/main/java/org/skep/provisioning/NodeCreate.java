package org.skep.provisioning;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StandardInput;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.feature.SshOptions;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code node create}: installs Skep on Linux hosts over SSH and joins the hosts to the swarm. The command is
 * idempotent, so a second run repairs a host.
 */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node create")
@Needs(Permission.MANAGE_NODES)
@Command(
        name = "create",
        description = "Install Skep on hosts over SSH and join them to the swarm; run it again to repair a host")
@StandardInput(StandardInput.Kind.SECRET)
public final class NodeCreate implements ShellCommand, Validatable {

    /** The values of {@code --runtime}. */
    enum TaskRuntime {
        DOCKER,
        PROCESS
    }

    @Parameters(
            arity = "1..*",
            paramLabel = "ssh://[USER@]HOST[:PORT]",
            description = "Hosts to provision; the user must be root or have passwordless sudo")
    private List<String> hosts;

    @Mixin
    private SshOptions ssh = new SshOptions();

    @Option(names = "--manager", description = "Join the hosts as managers (default: as workers)")
    private boolean manager;

    @Option(
            names = "--install",
            description = "Install Java, a container engine, Buildx, HAProxy, network tools, rsync and restic"
                    + " from the host's repositories if missing")
    private boolean install;

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description = "Task runtime on the hosts: ${COMPLETION-CANDIDATES} (default docker)")
    private TaskRuntime runtime;

    @Option(
            names = "--setting",
            paramLabel = "KEY=VALUE",
            description =
                    "Setting for skep.conf on the hosts, such as ssh-addr=0.0.0.0:8022; repeatable. A change restarts skepd.")
    private List<String> settings = List.of();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Control control;
    private final NodeConfig nodeConfig;

    @Activate
    public NodeCreate(@Reference Control control, @Reference NodeConfig nodeConfig) {
        this.control = control;
        this.nodeConfig = nodeConfig;
    }

    @Override
    public void validate() {
        HostSettings.parse(settings, hosts.size());
        hosts.forEach(SshAddress::parse);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        HostSettings hostSettings = HostSettings.parse(settings, hosts.size());
        List<SshAddress> addresses = new ArrayList<>();
        for (SshAddress address : hosts.stream().map(SshAddress::parse).toList()) {
            ifNotExists
                    .existing(() -> findNode(address))
                    .ifPresentOrElse(node -> keep(node, address, session), () -> addresses.add(address));
        }
        if (addresses.isEmpty()) {
            return Outcome.done();
        }
        String runtimeSetting = runtime == null ? "auto" : runtime.name().toLowerCase(Locale.ROOT);
        NodeProvisioner provisioner = NodeProvisioner.create(control, manager, runtimeSetting, install, hostSettings);
        ParallelRunner runner = new ParallelRunner(SshKeys.createConnector(ssh, nodeConfig.stateDir(), session));
        return timeout.callOrAbort(
                "the hosts",
                "run the command again to complete the installation",
                () -> runner.runAll(addresses, address -> address, (host, address) -> {
                    String nodeId = provisioner.provision(
                            host,
                            step -> showProgress(session, address.host() + ": " + step),
                            warning -> session.err().println("Warning: " + address.host() + ": " + warning));
                    return Outcome.text(address.host() + " is node " + nodeId);
                }));
    }

    /** Scripts get only the results, the warnings and the errors. */
    private static void showProgress(Session session, String line) {
        if (session.screen().isPresent()) {
            session.err().println(line);
            session.err().flush();
        }
    }

    /** The label is set last, so a host whose installation failed has no such node. */
    private Optional<Node> findNode(SshAddress address) {
        return control.nodes().list().stream()
                // A failed attempt can leave a node that is not ready, so such a host is set up again.
                .filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
                .filter(node -> address.toString()
                        .equals(node.getSpec().getAnnotations().getLabelsMap().get(NodeProvisioner.SSH_ADDRESS_LABEL)))
                .findFirst();
    }

    private void keep(Node node, SshAddress address, Session session) {
        Differences.NONE
                .addIf("--manager", manager && node.getSpec().getDesiredRole() != NodeRole.NODE_ROLE_MANAGER)
                .warn(session, "node " + address.host(), "omit --if-not-exists to repair the host");
        session.out().println(address.host() + " is node " + node.getId());
        session.out().flush();
    }
}
