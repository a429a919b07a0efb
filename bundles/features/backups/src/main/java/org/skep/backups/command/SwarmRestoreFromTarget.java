package org.skep.backups.command;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.node.NodeConfig;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.backup.file.Backup;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.restore.PendingVolume;
import org.skep.backups.restore.RestoredRetention;
import org.skep.backups.restore.RestoredState;
import org.skep.backups.restore.UnfinishedUpdates;
import org.skep.backups.state.Restore;
import org.skep.command.support.Confirmation;
import org.skep.command.support.feature.TargetAccessOptions;
import org.skep.command.support.feature.TargetRestoreOptions;
import org.skep.command.support.feature.TargetRestores;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.value.DecimalSize;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.rules.volume.DeletionRules;
import org.skep.stacks.StackMembers;
import org.skep.volumes.restic.TargetSyntax;

/** {@code swarm restore --repository}. */
@Component(service = {TargetRestores.class, SwarmRestoreFromTarget.class})
public final class SwarmRestoreFromTarget implements TargetRestores {

    private static final int MAX_FILE_BYTES = 64 << 10;

    private final org.skep.control.SwarmLifecycle localNode;
    private final Swarm swarm;
    private final ManagerStore store;
    private final NodeDisk disk;
    private final NodeConfig config;

    /** Two commands would delete each other's downloads. */
    private final Semaphore starting = new Semaphore(1);

    @Activate
    public SwarmRestoreFromTarget(
            @Reference org.skep.control.SwarmLifecycle localNode,
            @Reference Swarm swarm,
            @Reference ManagerStore store,
            @Reference NodeDisk disk,
            @Reference NodeConfig config) {
        this.localNode = localNode;
        this.swarm = swarm;
        this.store = store;
        this.disk = disk;
        this.config = config;
    }

    @Override
    public Outcome run(Request request, SwarmCreator creator, Session session) throws InterruptedException {
        TargetRestoreOptions options = request.options();
        if (options.nodes() < 1) {
            throw SkepException.user("INVALID_ARGUMENT", "invalid --nodes " + options.nodes(), "use 1 or more");
        }
        StoredBackupTarget access = access(options.access(), request.passwordFile(), session);
        if (isInSwarm()) {
            resume(request);
        } else {
            start(request, access, creator, session);
        }
        if (request.dryRun() || options.detach()) {
            return Outcome.done();
        }
        options.timeout()
                .await(
                        "the restore",
                        "service ls",
                        () -> new RestoreWaiter(
                                        swarm,
                                        store,
                                        StackMembers.ANY_STACK,
                                        new ProgressLines(session),
                                        Poller.REAL_TIME)
                                .await(PendingVolume.all(store.localView())));
        return Outcome.text(
                options.rehearse()
                        ? "The rehearsal is running. To end it, run \"swarm leave --force\" on its nodes, and delete their volumes."
                        : "The swarm is restored, and its services are running.");
    }

    Outcome list(TargetAccessOptions target, String passwordFile, ListOptions options, Session session)
            throws InterruptedException {
        return SwarmBackupToTarget.list(
                disk.target(access(target, passwordFile, session)).backups(), options);
    }

    private boolean isInSwarm() {
        return localNode.membership().state() != org.skep.control.SwarmLifecycle.State.INACTIVE;
    }

    private StoredBackupTarget access(TargetAccessOptions options, String passwordFile, Session session)
            throws InterruptedException {
        BackupTarget target = BackupTarget.newBuilder()
                .setRepository(options.repository())
                .putAllOptions(TargetSyntax.options(options.resticOptions()))
                .build();
        TargetSyntax.validate(target);
        byte[] password = passwordFile.isEmpty()
                ? session.secret("Password of the backup target: ").getBytes(StandardCharsets.UTF_8)
                : session.readHidden(passwordFile, MAX_FILE_BYTES);
        StoredBackupTarget.Builder access = StoredBackupTarget.newBuilder().setTarget(target);
        if (!options.envFile().isEmpty()) {
            access.putAllVariables(
                    TargetSyntax.variables(session.read(options.envFile(), MAX_FILE_BYTES), options.envFile()));
        }
        Target opened = disk.target(access.build()).withPassword(password);
        // After a correct first line, the rest of the input is the answer to the confirmation.
        if (passwordFile.isEmpty() && !session.typed() && !opened.acceptsPassword()) {
            session.err().println("The first line is not the password. Reading the rest of standard input.");
            session.err().flush();
            String rest = new String(session.read("-", MAX_FILE_BYTES), StandardCharsets.UTF_8);
            opened =
                    opened.withPassword((opened.stored().getPassword() + "\n" + rest).getBytes(StandardCharsets.UTF_8));
        }
        return opened.stored();
    }

    private void start(Request request, StoredBackupTarget access, SwarmCreator creator, Session session)
            throws InterruptedException {
        if (!starting.tryAcquire()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE, "another restore is starting on this node", "wait for that command, or end it");
        }
        try {
            TargetRestoreOptions options = request.options();
            Target target = disk.target(access);
            target.clearCache();
            RestoredRetention retention = RestoredRetention.open(target, options.backup());
            UnfinishedUpdates updates = new UnfinishedUpdates(retention.backup());
            BackupContent backup = updates.rollBack();
            Backup state = new RestoredState(backup)
                    .forNewHosts(access, config.hostname(), options.nodes(), options.rehearse(), Instant.now());
            FirstHost host = new FirstHost(config, disk, target, new ProgressLines(session));
            RestorePlan plan = host.plan(backup, state.objects(), options.nodes());
            print(plan, state, updates, session);
            retention.lines().forEach(session.out()::println);
            session.out().flush();
            if (request.dryRun()) {
                return;
            }
            if (!request.force()
                    && !new Confirmation(session)
                            .confirm(
                                    options.rehearse()
                                            ? "The services of the copy have their real secrets, and can reach external systems."
                                            : "The old managers must be permanently stopped. To practice beside them, use --rehearse.")) {
                throw SkepException.user("CANCELLED", "swarm restore has been cancelled", "");
            }
            host.restore(plan, !options.noCheck(), () -> creator.create(state), this::isInSwarm);
        } catch (IOException e) {
            throw Scratch.failure(e);
        } finally {
            starting.release();
        }
    }

    private static void print(RestorePlan plan, Backup state, UnfinishedUpdates updates, Session session) {
        PrintStream out = session.out();
        out.println("This node becomes the first manager, and restores " + plan.backup() + ":");
        out.println("  " + state.summary());
        out.println("  images and plug-ins: "
                + DecimalSize.print(plan.backup().description().fileBytes()));
        plan.lines().forEach(out::println);
        updates.describe(StackMembers.ANY_STACK).forEach(out::println);
        new DataInventory(plan.backup().objects())
                .uncovered()
                .forEach(data -> out.println("  not in the backup: " + data.name() + " (" + data.reason() + ")"));
        out.flush();
    }

    /** The leader continues a restore without the command, so the command only updates the number of nodes. */
    private void resume(Request request) throws InterruptedException {
        TargetRestoreOptions options = request.options();
        swarm.update(tx -> {
            Optional<Restore> same = Restore.of(tx)
                    .filter(restore -> restore.repository().equals(options.repository())
                            && restore.backup().startsWith(options.backup())
                            && options.rehearse() == (tx.restoreMode() == RestoreMode.REHEARSAL));
            Restore restore = same.filter(found -> !found.complete())
                    .orElseThrow(() -> SkepException.state(
                            "ALREADY_IN_SWARM",
                            "this node is already part of a swarm"
                                    + same.map(found -> ", whose restore of backup "
                                                    + DeletionRules.shortId(found.backup()) + " is complete")
                                            .orElse(""),
                            "use \"stack restore\", or run this command on a new host"));
            if (!request.dryRun()) {
                tx.put(
                        Restore.TYPE,
                        Restore.NAME,
                        new Restore(restore.repository(), restore.backup(), options.nodes(), false));
            }
        });
    }
}
