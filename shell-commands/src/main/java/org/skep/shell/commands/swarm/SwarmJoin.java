package org.skep.shell.commands.swarm;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StillRunning;
import org.skep.api.command.TimeoutOption;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.Endpoint;
import org.skep.shell.commands.node.NodeAvailability;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code swarm join}: makes this node a worker or a manager of a swarm. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm join")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "join", description = "Join a swarm as a worker or manager")
public final class SwarmJoin implements ShellCommand {

    @Recorded
    @Parameters(
            paramLabel = "HOST:PORT",
            description = "Address of a manager (default port 2377)",
            converter = EndpointConverter.class)
    private Endpoint manager;

    @Secret
    @Option(
            names = "--token",
            paramLabel = "TOKEN|-",
            description = "Join token; if omitted or '-', prompt or read standard input")
    private String token = "-";

    @Mixin
    private AddressFlags addresses = new AddressFlags();

    @Option(
            names = "--availability",
            paramLabel = "AVAILABILITY",
            description = "Availability of the node: ${COMPLETION-CANDIDATES} (default active)")
    private NodeAvailability availability = NodeAvailability.ACTIVE;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final SwarmLifecycle swarm;

    @Activate
    public SwarmJoin(@Reference SwarmLifecycle swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        String joinToken = token.equals("-") ? session.secret("Enter join token: ") : token;
        SwarmLifecycle.Status status = swarm.membership();
        if (ifNotExists.isSet() && status.state() == SwarmLifecycle.State.ACTIVE) {
            // The node stores only the IP addresses of managers, so a host name cannot be compared.
            if (manager.host().matches("[0-9.]+|.*:.*") && !status.managers().contains(manager)) {
                session.err()
                        .println("Warning: this node is part of a swarm, but " + manager
                                + " is not one of its managers (see \"info\")");
            }
            return Outcome.text("This node (" + status.nodeId() + ") is already part of a swarm.");
        }
        SwarmLifecycle.Admission request = new SwarmLifecycle.Admission(
                manager, joinToken, addresses.addresses(), availability.toSpec(), timeout.value());
        SwarmLifecycle.Joined joined =
                timeout.callOrAbort("manager " + manager, "use 'info' to check the node's status", () -> join(request));
        if (joined.pending()) {
            throw SkepException.state(
                    ErrorCodes.JOIN_PENDING,
                    "timeout was reached before node joined",
                    "the attempt to join the swarm will continue in the background; use 'info' to check its status");
        }
        return Outcome.text("This node joined a swarm as a " + (joined.manager() ? "manager" : "worker") + ".");
    }

    private SwarmLifecycle.Joined join(SwarmLifecycle.Admission joinRequest) throws InterruptedException {
        try {
            return swarm.join(joinRequest);
        } catch (InterruptedException e) {
            if (swarm.membership().state() == SwarmLifecycle.State.INACTIVE) {
                throw e;
            }
            throw new StillRunning(
                    "The attempt to join the swarm will continue in the background.\nUse `info` to check its status.");
        }
    }

    static final class EndpointConverter implements ITypeConverter<Endpoint> {
        @Override
        public Endpoint convert(String text) {
            return Endpoint.parse(text, Endpoint.MANAGER_PORT);
        }
    }
}
