package org.skep.migration;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StillRunning;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.command.support.Confirmation;
import org.skep.command.support.service.Requesters;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.http.client.EngineCall;
import org.skep.protocol.NodeStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code swarm migrate}: moves a Docker swarm on the same hosts to Skep, or back. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm migrate")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "migrate",
        description = {
            "Move a Docker swarm on the same hosts to Skep",
            "Run it on a manager of the Docker swarm. Volumes stay in place, and all services stop briefly."
        })
public final class SwarmMigrate implements ShellCommand, Validatable {
    private static final int DEFAULT_PORT = 2477;
    private static final int MAX_PORT = 65_534;
    private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(60);
    private static final String WRONG_PHASE = "MIGRATION_PHASE";
    private static final String CONTINUE_OR_RETURN =
            "run \"swarm migrate\" to continue, or \"swarm migrate --rollback\" to return to swarm mode";
    private static final String CONTINUE_ROLLBACK = "run \"swarm migrate --rollback\" to continue the rollback";
    private static final String CONTINUE_FINISH = "run \"swarm migrate --finish\" to continue";

    @Option(names = AnonymousVolumeCheck.FLAG, description = "Accept the loss of the data in tasks' anonymous volumes")
    private boolean discardAnonymousVolumes;

    @Option(names = "--dry-run", description = "Run all checks without changing anything")
    private boolean dryRun;

    @Option(names = "--finish", description = "Make the engines leave swarm mode; cannot be undone")
    private boolean finish;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Recorded
    @Option(names = "--port", paramLabel = "PORT", description = "Port of Skep's managers (default 2477)")
    private int port = DEFAULT_PORT;

    @Option(names = "--prepare", description = "Create the Skep swarm and copy secrets and configs; stop nothing")
    private boolean prepare;

    @Option(names = "--rollback", description = "Move the services back to swarm mode")
    private boolean rollback;

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final SwarmLifecycle swarm;
    private final Control control;
    private final Supplier<Path> stateDir;
    private final EngineTransport engine;
    private final Poller poller;
    private CommandSpec command;

    @Activate
    public SwarmMigrate(@Reference SwarmLifecycle swarm, @Reference Control control, @Reference NodeConfig config) {

        this(
                swarm,
                control,

                // The manual is generated from commands that have no configuration.
                () -> config.stateDir(),
                (method, target, body) ->
                        new EngineCall(EngineAddress.of(config), ENGINE_TIMEOUT).send(method, target, body),
                new Poller(InstantSource.system(), duration -> Thread.sleep(duration.toMillis())));
    }

    SwarmMigrate(
            SwarmLifecycle swarm, Control control, Supplier<Path> stateDir, EngineTransport engine, Poller poller) {

        this.swarm = swarm;
        this.control = control;
        this.stateDir = stateDir;
        this.engine = engine;
        this.poller = poller;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        if (Stream.of(prepare, rollback, finish).filter(Boolean::booleanValue).count() > 1) {
            throw new ParameterException(command.commandLine(), "use only one of --prepare, --rollback and --finish");
        }
        if (port < 1 || port > MAX_PORT) {
            throw new ParameterException(command.commandLine(), "--port " + port + " is not from 1 to " + MAX_PORT);
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        Path lockFile = stateDir.get().resolve("migration.lock");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Closing the channel releases the lock. Only this daemon uses the state directory.
            lock.lock();
            return timeout.callOrAbort("the migration", "run the command again", () -> runExclusively(session));
        } catch (OverlappingFileLockException e) {
            throw SkepException.state(
                    "MIGRATION_CONFLICT",
                    "another \"swarm migrate\" command is running on this node",
                    "wait until that command has ended");
        } catch (IOException e) {
            throw SkepException.resource("MIGRATION_FAILED", "cannot lock " + lockFile + ": " + e.getMessage(), "", e);
        }
    }

    private Outcome runExclusively(Session session) throws InterruptedException {
        SwarmModeClient swarmMode = new SwarmModeClient(engine);
        if (swarm.membership().state() == SwarmLifecycle.State.INACTIVE) {
            if (rollback || finish) {
                throw wrongPhase("no migration has started", "");
            }
            SwarmModeState source = SwarmModeState.read(swarmMode);
            if (dryRun) {
                return checkWithoutSwarm(source, session);
            }
            new SwarmCreator(swarm, port).create(source);
            // The checks need this node's description, which its agent reports shortly after the swarm is created.
            poller.poll(
                    Poller.REQUEST_TIMEOUT,
                    () -> control.nodes().list().stream()
                            .filter(node -> node.getStatus().getState() != NodeStatus.State.READY
                                    || !node.getDescription().hasEngine())
                            .map(node -> "node " + node.getId() + " is not ready")
                            .toList());
            session.err()
                    .println("Created the Skep swarm. Firewalls must allow the TCP ports " + port + " and " + (port + 1)
                            + " on its managers.");
        }
        JournalStore journals =
                new JournalStore(control, stateDir.get().resolve("migration.json"), Requesters.of(session));
        journals.load();
        MigrationContext context =
                new MigrationContext(control, swarmMode, journals, poller, session, discardAnonymousVolumes);
        try {
            return rollback ? rollBack(context) : finish ? finish(context) : migrate(context);
        } catch (SkepException e) {
            String hint = nextStep(context.journal().phase());
            if (hint.isEmpty() || e.code().equals(WRONG_PHASE)) {
                throw e;
            }
            throw new SkepException(
                    e.kind(), e.code(), e.getMessage(), e.hint().isEmpty() ? hint : e.hint() + "; " + hint, e);
        } catch (InterruptedException e) {
            String hint = nextStep(context.journal().phase());
            throw hint.isEmpty() ? e : new StillRunning("Interrupted. Services may be stopped: " + hint + ".");
        }
    }

    private static String nextStep(MigrationPhase phase) {
        return switch (phase) {
            case PAUSING, STOPPING, STARTING -> CONTINUE_OR_RETURN;
            case REMOVING, RESTORING -> CONTINUE_ROLLBACK;
            case FINISHING -> CONTINUE_FINISH;
            case PREPARED, MIGRATED, FINISHED -> "";
        };
    }

    private static Outcome checkWithoutSwarm(SwarmModeState source, Session session) {
        Findings findings = new Findings();
        new SwarmModeChecks(source, findings).run();
        MigrationPlan plan = new PlanBuilder(source, findings).build(Map.of(), Map.of(), List.of());
        findings.report("migrate", session.err());
        return Outcome.text(
                "To migrate: " + plan.summary(),
                "Nodes, images, anonymous volumes and Skep's rules are not checked yet, because this node is not in a"
                        + " Skep swarm.",
                "\"swarm migrate --prepare\" creates that swarm, and stops nothing.");
    }

    private Outcome migrate(MigrationContext context) throws InterruptedException {
        MigrationPhase phase = context.journal().phase();
        boolean begun = phase == MigrationPhase.STOPPING || phase == MigrationPhase.STARTING;
        if (phase == MigrationPhase.MIGRATED) {
            return Outcome.text("The services already run in Skep. Use --finish or --rollback.");
        }
        if (dryRun && !nextStep(phase).isEmpty()) {
            return Outcome.text("The migration is in the phase " + phase.label() + ": " + nextStep(phase) + ".");
        }
        if (phase.isRollingBack() || phase == MigrationPhase.FINISHING || (begun && prepare)) {
            throw wrongPhase("the migration is in the phase " + phase.label(), nextStep(phase));
        }
        CutOver cutOver = new CutOver(context, port);
        if (dryRun) {
            return Outcome.text("Ready to migrate: " + cutOver.check().summary());
        }
        if (!begun) {
            MigrationPlan plan = cutOver.prepare();
            if (prepare) {
                return Outcome.text(
                        "Ready to migrate: " + plan.summary(), "Run \"swarm migrate\" to move the services.");
            }
            if (!confirm(
                    context,
                    "This stops all services of swarm mode and starts them in Skep (" + plan.summary() + ").")) {
                return cancelled();
            }
            cutOver.begin(plan);
        }
        return withReport(
                cutOver.complete(),
                "The services run in Skep. \"swarm migrate --finish\" ends swarm mode, and \"swarm migrate --rollback\""
                        + " returns to it.");
    }

    private Outcome rollBack(MigrationContext context) throws InterruptedException {
        MigrationPhase phase = context.journal().phase();
        if (phase == MigrationPhase.FINISHING || phase == MigrationPhase.FINISHED) {
            throw wrongPhase("a rollback is impossible after --finish", nextStep(phase));
        }
        if (phase == MigrationPhase.PREPARED || phase == MigrationPhase.PAUSING) {
            if (phase == MigrationPhase.PAUSING && !dryRun) {
                context.requireSameSwarm();
                new CutOver(context, port).resumeNodes();
            }
            return Outcome.text("The services run in swarm mode.");
        }
        Rollback steps = new Rollback(context);
        List<String> lost = steps.check();
        lost.forEach(change -> context.progress("warning: " + change + " in Skep; the rollback discards this change"));
        if (dryRun) {
            return Outcome.text("Ready to roll back: " + context.plan().summary());
        }
        if (phase.runsInSkep()
                && !confirm(context, "This stops the migrated services in Skep and starts them in swarm mode.")) {
            return cancelled();
        }
        return withReport(steps.run(), "The services run in swarm mode.");
    }

    private Outcome finish(MigrationContext context) throws InterruptedException {
        MigrationPhase phase = context.journal().phase();
        MigrationFinisher finisher = new MigrationFinisher(context);
        if (phase.runsInSkep()) {
            finisher.check();
        } else if (phase != MigrationPhase.FINISHING && phase != MigrationPhase.FINISHED) {
            throw wrongPhase(
                    "the services do not run in Skep",
                    phase.isRollingBack() ? CONTINUE_ROLLBACK : "run \"swarm migrate\" first");
        }
        if (phase != MigrationPhase.FINISHED) {
            if (dryRun) {
                return Outcome.text("Ready to finish the migration.");
            }
            if (phase.runsInSkep()
                    && !confirm(context, "This deletes the Docker swarm. A rollback is impossible afterwards.")) {
                return cancelled();
            }
            finisher.run();
        }
        return Outcome.text(
                "The engines have left swarm mode.",
                "Point your deployments at Skep's Docker API. \"skep context\" shows how.");
    }

    private boolean confirm(MigrationContext context, String warning) throws InterruptedException {
        return force || new Confirmation(context.session()).confirm(warning);
    }

    private static Outcome cancelled() {
        return Outcome.text("Cancelled. No service was stopped.");
    }

    private static Outcome withReport(List<String> report, String result) {
        return new Outcome.Text(
                Stream.concat(report.stream(), Stream.of(result)).toList());
    }

    private static SkepException wrongPhase(String reason, String hint) {
        return SkepException.state(WRONG_PHASE, "cannot run \"swarm migrate\": " + reason, hint);
    }
}
