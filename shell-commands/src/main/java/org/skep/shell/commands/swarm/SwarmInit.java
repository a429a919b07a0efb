package org.skep.shell.commands.swarm;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.command.support.value.NumberParser;
import org.skep.command.support.value.ValueErrors;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.shell.commands.node.NodeAvailability;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code swarm init}: creates a swarm with this node as its first manager, or recovers one with
 * {@code --force-new-cluster}.
 */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm init")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "init", description = "Initialize a swarm")
public final class SwarmInit implements ShellCommand, Validatable {

    private static final int DEFAULT_MASK_LENGTH = 24;
    private static final int DEFAULT_DATA_PATH_PORT = 4789;

    /**
     * The same limit as in Docker's swarm mode. A smaller subnet would have too few addresses for hosts, services and
     * tasks.
     */
    private static final int MAX_MASK_LENGTH = 29;

    @Mixin
    private AddressFlags addresses = new AddressFlags();

    @Mixin
    private ClusterFlags clusterFlags = new ClusterFlags();

    @Option(
            names = "--availability",
            paramLabel = "AVAILABILITY",
            description = "Availability of the node: ${COMPLETION-CANDIDATES} (default active)")
    private NodeAvailability availability;

    @Recorded
    @Option(
            names = "--data-path-port",
            paramLabel = "PORT",
            description = "Port for data path traffic, 1024 to 49151 (default 4789)",
            converter = DataPathPortConverter.class)
    private int dataPathPort;

    @Recorded
    @Option(
            names = "--default-addr-pool",
            paramLabel = "CIDR",
            split = ",",
            description = "Address pool for network subnets; repeatable (default 10.0.0.0/8)",
            converter = AddressPool.Converter.class)
    private List<AddressPool> pools = List.of();

    @Recorded
    @Option(
            names = "--default-addr-pool-mask-length",
            paramLabel = "BITS",
            description = "Mask length of the subnets allocated from the pools (default 24)",
            converter = MaskLengthConverter.class)
    private int maskLength;

    @Option(
            names = "--force-new-cluster",
            description = "Recover from a loss of quorum: keep the current state, with this node as the only manager")
    private boolean forceNewCluster;

    @Option(
            names = "--replace-original",
            description = "With --force-new-cluster on a clone of a manager's disk: replace the original swarm")
    private boolean replaceOriginal;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final SwarmLifecycle swarm;
    private final Control control;
    private CommandSpec command;

    @Activate
    public SwarmInit(@Reference SwarmLifecycle swarm, @Reference Control control) {
        this.swarm = swarm;
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        clusterFlags.check();
        if (replaceOriginal && !forceNewCluster) {
            throw usageError("--replace-original requires --force-new-cluster");
        }
        if (ifNotExists.isSet() && forceNewCluster) {
            throw usageError("--if-not-exists cannot be combined with --force-new-cluster");
        }
        if (forceNewCluster
                && (clusterFlags.isAnySet()
                        || availability != null
                        || dataPathPort != 0
                        || !pools.isEmpty()
                        || maskLength != 0)) {
            throw usageError(
                    "--force-new-cluster keeps the swarm's settings and can only be combined with address flags");
        }
        int subnetMaskLength = orDefault(maskLength, DEFAULT_MASK_LENGTH);
        for (int i = 0; i < pools.size(); i++) {
            AddressPool pool = pools.get(i);
            if (pool.range().prefix() > subnetMaskLength) {
                throw usageError("the pool " + pool.text() + " is too small for a subnet with a mask length of "
                        + subnetMaskLength);
            }
            for (AddressPool earlier : pools.subList(0, i)) {
                if (pool.range().overlaps(earlier.range())) {
                    throw usageError("the pools " + earlier.text() + " and " + pool.text() + " overlap");
                }
            }
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmLifecycle.Status status = swarm.membership();
        if (ifNotExists.isSet() && status.state() == SwarmLifecycle.State.ACTIVE) {
            differences(status).warn(session, "the swarm", "see \"info\" and \"swarm update\"");
            return Outcome.text("This node (" + status.nodeId() + ") is already part of a swarm.");
        }
        String nodeId = forceNewCluster ? recover(session) : create();
        return new Outcome.Text(JoinInstructions.forFirstManager(
                "Swarm initialized: current node (" + nodeId + ") is now a manager.", control));
    }

    /** Compares only the flags that are set, because a script may change other settings later. */
    private Differences differences(SwarmLifecycle.Status status) {
        if (!status.manager()) {
            return new Differences(List.of("the role of this node, which is a worker"));
        }
        Cluster cluster = control.clusters().get();
        return clusterFlags
                .differences(cluster.getSpec())
                .addIf(
                        "--advertise-addr",
                        addresses
                                .addresses()
                                .advertise()
                                .filter(address -> advertisesOther(status, address))
                                .isPresent())
                .addIf(
                        "--availability",
                        availability != null
                                && availability.toSpec()
                                        != control.nodes()
                                                .get(status.nodeId())
                                                .getSpec()
                                                .getAvailability())
                .addIf(
                        "--data-path-port",
                        dataPathPort != 0
                                && dataPathPort != orDefault(cluster.getVXLANUDPPort(), DEFAULT_DATA_PATH_PORT))
                .addIf(
                        "--default-addr-pool",
                        !pools.isEmpty()
                                && !pools.stream()
                                        .map(AddressPool::text)
                                        .toList()
                                        .equals(cluster.getDefaultAddressPoolList()))
                .addIf(
                        "--default-addr-pool-mask-length",
                        maskLength != 0 && maskLength != orDefault(cluster.getSubnetSize(), DEFAULT_MASK_LENGTH));
    }

    /** The name of an interface cannot be compared, because the node stores only the address. */
    private static boolean advertisesOther(SwarmLifecycle.Status status, String requested) {
        return requested.matches("[0-9.]+(:[0-9]+)?")
                && status.advertise()
                        .map(Endpoint::toString)
                        .filter(address -> address.equals(requested) || address.startsWith(requested + ":"))
                        .isEmpty();
    }

    private static int orDefault(int value, int defaultValue) {
        return value == 0 ? defaultValue : value;
    }

    private String create() throws InterruptedException {
        ClusterSpec.Builder spec = ClusterSpec.newBuilder();
        clusterFlags.apply(spec);
        return swarm.init(new SwarmLifecycle.Creation(
                addresses.addresses(),
                (availability == null ? NodeAvailability.ACTIVE : availability).toSpec(),
                spec.build(),
                pools.stream().map(AddressPool::text).toList(),
                maskLength,
                dataPathPort));
    }

    private String recover(Session session) throws InterruptedException {
        confirmIfOtherManagersRun(session);
        return swarm.forceNewCluster(addresses.addresses(), replaceOriginal);
    }

    /** Scripts get only the warning, because they cannot answer. */
    private void confirmIfOtherManagersRun(Session session) throws InterruptedException {
        List<String> running = runningManagers();
        if (running.isEmpty()) {
            return;
        }
        String warning = "Other managers are running: " + String.join(", ", running)
                + ". If they have a quorum, there will be two swarms. Stop skepd there first.";
        if (!session.typed()) {
            session.err().println("WARNING! " + warning);
        } else if (!new Confirmation(session).confirm(warning)) {
            throw SkepException.user("CANCELLED", "swarm init has been cancelled", "");
        }
    }

    private List<String> runningManagers() {
        try {
            return control.clusters().managers().getManagersList().stream()
                    .filter(manager -> manager.getReachable()
                            && !manager.getNodeId().equals(swarm.membership().nodeId()))
                    .map(manager -> manager.getHostname().isEmpty() ? manager.getAddress() : manager.getHostname())
                    .sorted()
                    .toList();
        } catch (SkepException e) {
            // The recovery must also work if Raft does not run. It reports its own errors.
            return List.of();
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    static final class DataPathPortConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            int port = (int) NumberParser.upTo(text, "a port", 49_151);
            if (port != 0 && port < 1024) {
                throw ValueErrors.invalid(text, "a port for data path traffic", "use 1024 to 49151");
            }
            return port;
        }
    }

    static final class MaskLengthConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) NumberParser.upTo(text, "a mask length", MAX_MASK_LENGTH);
        }
    }
}
