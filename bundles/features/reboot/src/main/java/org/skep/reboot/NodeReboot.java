package org.skep.reboot;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.NodeNames;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.value.GoDurationConverter;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Ids;
import org.skep.protocol.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code node reboot}: stores a plan for the leader, and follows the progress. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("node reboot")
@Needs(Permission.MANAGE_NODES)
@Command(
        name = "reboot",
        description = {
            "Drain and reboot nodes, one at a time",
            "The leader continues if the command ends. Without NODE or --all, follows the last reboot."
        })
public final class NodeReboot implements ShellCommand, Validatable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "Node host names or IDs",
            completionCandidates = NodeNames.class)
    private List<String> references = List.of();

    @Option(names = "--all", description = "Reboot all nodes")
    private boolean all;

    @Option(names = "--if-required", description = "Skip the hosts whose packages require no reboot")
    private boolean ifRequired;

    @Option(names = "--move-volumes", description = "Move volumes to other nodes, instead of stopping their tasks")
    private boolean moveVolumes;

    @Recorded
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "Maximum time for each drain, reboot and recovery (default 15m)",
            converter = GoDurationConverter.class)
    private Duration timeout = Duration.ofMinutes(15);

    @Option(names = "--dry-run", description = "Show the plan, without rebooting")
    private boolean dryRun;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Option(
            names = "--abort",
            description = "Reboot no further nodes, or dismiss the alert of a reboot that has stopped")
    private boolean abort;

    private final Control control;
    private final Swarm swarm;
    private final ManagerStore store;
    private final NodeQueries queries;

    @Activate
    public NodeReboot(
            @Reference Control control,
            @Reference Swarm swarm,
            @Reference ManagerStore store,
            @Reference NodeQueries queries) {
        this.control = control;
        this.swarm = swarm;
        this.store = store;
        this.queries = queries;
    }

    @Override
    public void validate() {
        boolean starts = all || !references.isEmpty();
        if (all && !references.isEmpty() || starts && abort) {
            throw SkepException.user("USAGE", "use only one of NODE, --all and --abort", "");
        }
        if (!starts && (ifRequired || moveVolumes || dryRun)) {
            throw SkepException.user("USAGE", "name the nodes to reboot, or add --all", "");
        }
        if (timeout.isNegative() || timeout.isZero()) {
            throw SkepException.user("USAGE", "--timeout must be positive", "");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (all || !references.isEmpty()) {
            return start(session);
        }
        if (abort) {
            swarm.update(tx -> Reboot.stored(tx).ifPresent(reboot -> tx.put(Reboot.TYPE, Reboot.NAME, reboot.abort())));
        }
        // This manager's copy may lag, so only the leader can confirm that a reboot has ended.
        Optional<Reboot> last = Reboot.stored(swarm.localView()).filter(reboot -> !reboot.hasEnded());
        if (last.isEmpty()
                || store.consensus().flatMap(raft -> raft.status().leader()).isPresent()) {
            last = Reboot.stored(swarm.view());
        }
        return last.isPresent() ? follow(last.get(), session) : Outcome.text("no reboot has been started");
    }

    private Outcome start(Session session) throws InterruptedException {
        requireNoReboot(swarm.view());
        List<Node> nodes = all
                ? control.nodes().list()
                : references.stream().map(control.nodes()::get).toList();
        // The state must include the nodes, and the tasks that were started before this command.
        swarm.view();
        RebootPlanner planner = new RebootPlanner(
                store.localView(), store.consensus().orElseThrow().status(), queries);
        List<Reboot.Step> steps =
                planner.steps(nodes, ifRequired).stream().distinct().toList();
        if (steps.isEmpty()) {
            return Outcome.text("no node requires a reboot");
        }
        Reboot.Plan plan = new Reboot.Plan(Ids.random(), steps, moveVolumes, timeout);
        planner.describe(plan).forEach(session.out()::println);
        session.out().flush();
        if (dryRun) {
            return Outcome.done();
        }
        if (!force && !new Confirmation(session).confirm("This reboots the hosts, one at a time.")) {
            throw SkepException.user("NOT_CONFIRMED", "the reboot was not confirmed", "answer y, or add --force");
        }
        Reboot reboot = Reboot.of(plan, swarm.now());
        swarm.update(tx -> {
            requireNoReboot(tx);
            tx.put(Reboot.TYPE, Reboot.NAME, reboot);
        });
        return follow(reboot, session);
    }

    private static void requireNoReboot(SwarmView view) {
        Reboot.stored(view).filter(reboot -> !reboot.hasEnded()).ifPresent(reboot -> {
            throw SkepException.state(
                    "REBOOT_IN_PROGRESS",
                    "another reboot is in progress: " + reboot.describe(),
                    "follow it with \"node reboot\", or run \"node reboot --abort\"");
        });
    }

    /** Reads this manager's copy of the state, because the swarm has no leader at times. */
    private Outcome follow(Reboot first, Session session) throws InterruptedException {
        AtomicReference<String> printed = new AtomicReference<>("");
        Reboot last = WaitLoop.every(
                        POLL_INTERVAL,
                        () -> Reboot.stored(swarm.localView())
                                .filter(stored ->
                                        stored.plan().id().equals(first.plan().id()))
                                .or(() -> Optional.of(first)
                                        .filter(stored -> printed.get().isEmpty()))
                                .orElseThrow(() -> SkepException.state(
                                        "REBOOT_REPLACED", "another reboot has been started", "run \"node reboot\"")))
                .progress(reboot -> {
                    String line = reboot.describe();
                    if (!detach.isSet()
                            && !reboot.hasEnded()
                            && !printed.getAndSet(line).equals(line)) {
                        session.err().println(line);
                    }
                })
                .detachedMessage("The reboot continues in the background.\nUse `node reboot` to follow it.")
                .until(reboot -> detach.isSet() || reboot.hasEnded());
        if (last.phase() == Reboot.Phase.STOPPED && !(abort && last.aborted())) {
            throw SkepException.state(
                    "REBOOT_STOPPED",
                    last.describe(),
                    "see \"doctor\"; these nodes have not finished: "
                            + last.plan().steps().stream()
                                    .skip(last.finished())
                                    .map(Reboot.Step::hostname)
                                    .collect(Collectors.joining(", ")));
        }
        return Outcome.text(last.describe());
    }
}
