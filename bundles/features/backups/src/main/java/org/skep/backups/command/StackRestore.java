package org.skep.backups.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backup.file.Backup;
import org.skep.backups.coverage.DataInventory;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.restore.PendingVolume;
import org.skep.backups.restore.RestoredState;
import org.skep.backups.restore.UnfinishedUpdates;
import org.skep.backups.restore.VolumePlacer;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.volume.BackupTargets;
import org.skep.images.ImageBackups;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.shell.feature.Features;
import org.skep.stacks.StackMembers;
import org.skep.store.View;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack restore}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack restore")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "restore",
        description = {
            "Return a stack and its volumes to a backup of the swarm",
            "Prompts for confirmation unless --force is given."
        })
public final class StackRestore implements ShellCommand, Validatable {

    @Parameters(paramLabel = "STACK", description = "Stack name", completionCandidates = StackNames.class)
    private String stack;

    @Option(
            names = "--target",
            paramLabel = "TARGET",
            completionCandidates = BackupTargetNames.class,
            description = "Backup target (default: the target of the newest backup)")
    private String targetName = "";

    @Recorded
    @Option(names = "--backup", paramLabel = "ID", description = "Backup from \"backup ls\" (default: the newest)")
    private String backupId = "";

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Option(names = "--dry-run", description = "Show the changes without applying them")
    private boolean dryRun;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Swarm swarm;
    private final ManagerStore store;
    private final Control control;
    private final Function<StoredBackupTarget, Target> targets;
    private final NodeQueries queries;
    private final Features features;
    private final Poller poller;

    @Activate
    public StackRestore(
            @Reference Swarm swarm,
            @Reference ManagerStore store,
            @Reference Control control,
            @Reference NodeDisk disk,
            @Reference NodeQueries queries,
            @Reference Features features) {
        // A method reference would fail when the manual is generated, which passes null dependencies.
        this(swarm, store, control, stored -> disk.target(stored), queries, features, Poller.REAL_TIME);
    }

    StackRestore(
            Swarm swarm,
            ManagerStore store,
            Control control,
            Function<StoredBackupTarget, Target> targets,
            NodeQueries queries,
            Features features,
            Poller poller) {
        this.swarm = swarm;
        this.store = store;
        this.control = control;
        this.targets = targets;
        this.queries = queries;
        this.features = features;
        this.poller = poller;
    }

    @Override
    public void validate() {
        NameValidator.checkNotBlank("stack", stack);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        String name = SwarmBackupToTarget.targetName(targetName, view);
        Target target = targets.apply(new BackupTargets(store.localView()).get(name));
        UnfinishedUpdates updates;
        try {
            updates = new UnfinishedUpdates(target.open(target.backupsOf(view.id()), backupId));
        } catch (IOException e) {
            throw Scratch.failure(e);
        }
        BackupContent backup = updates.rollBack();
        if (services(backup).isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    backup + " has no stack " + stack,
                    "choose an earlier backup from \"backup ls\" with --backup");
        }
        Backup objects = new RestoredState(backup).forStack(stack, name, store.localView());
        List<StackChange> expected = control.backups().restoreStack(stack, objects, true, Requesters.of(session));
        RestorePlan plan = plan(backup, objects.objects());
        requireFeasible(plan);
        List<String> lines = describe(backup, objects.objects(), expected, plan);
        lines.addAll(updates.describe(stack));
        if (dryRun) {
            return new Outcome.Text(lines);
        }
        if (!force && !new Confirmation(session).confirm(String.join("\n", lines))) {
            throw SkepException.user("CANCELLED", "stack restore has been cancelled", "");
        }
        ProgressLines progress = new ProgressLines(session);
        List<PendingVolume> volumes = PendingVolume.all(objects.objects());
        for (PendingVolume volume : volumes) {
            check(target, volume, progress);
        }
        features.call(ImageBackups.class, "stack restore", images -> restoreImages(images, target, backup));
        List<StackChange> changes = control.backups().restoreStack(stack, objects, false, Requesters.of(session));
        StackChanges.printWarnings(changes, session);
        StackChanges.progressLines(changes).forEach(line -> progress.show("", line));
        if (detach.isSet()) {
            return Outcome.done();
        }
        // This manager's copy has the change after this call.
        swarm.view();
        timeout.await(
                "the restore of stack " + stack,
                "stack ps " + stack,
                () -> new RestoreWaiter(swarm, store, stack, progress, poller).await(volumes));
        changes.stream().filter(StackChange::hasAfter).forEach(this::requireInEffect);
        return Outcome.text("Stack " + stack + " is restored to " + backup);
    }

    private void requireInEffect(StackChange change) {
        if (store.localView()
                .services()
                .get(change.getId())
                .filter(service ->
                        service.getSpec().getTask().equals(change.getAfter().getTask()))
                .isEmpty()) {
            throw SkepException.state(
                    "RESTORE_INCOMPLETE",
                    "service " + change.getName() + " was changed or rolled back during the restore",
                    "see \"service history " + change.getName() + "\"");
        }
    }

    private List<ServiceSpec> services(BackupContent backup) {
        return new StackMembers(stack, backup.objects())
                .services().stream().map(Service::getSpec).toList();
    }

    private RestorePlan plan(BackupContent backup, View state) throws InterruptedException {
        return new RestorePlan(
                backup,
                state,
                new VolumePlacer(state, VolumePlacer.usableNodes(store.localView()))
                        .place(PendingVolume.all(state), requests -> queries.send(NodeDisk.QUERY, requests)));
    }

    private static void requireFeasible(RestorePlan plan) {
        plan.requireSpace("the node needs room for a second copy");
        // The tasks would stop, and wait for a restore that cannot start.
        plan.placements().stream()
                .filter(placement -> placement.node().isEmpty())
                .findFirst()
                .ifPresent(placement -> {
                    throw SkepException.state(
                            "VOLUME_UNCHANGED",
                            "cannot restore volume "
                                    + placement.group().volumes().get(0).name() + ": " + placement.obstacle(),
                            "nothing has changed");
                });
    }

    private List<String> describe(BackupContent backup, View state, List<StackChange> changes, RestorePlan plan) {
        List<String> lines = new ArrayList<>(List.of("This returns stack " + stack + " to " + backup + ":"));
        StackChanges.diffLines(changes).forEach(line -> lines.add("  " + line));
        lines.addAll(plan.lines());
        List<Service> members = new StackMembers(stack, state).services();
        DataInventory inventory = new DataInventory(state);
        inventory
                .volumes()
                .filter(volume ->
                        !volume.hasPendingRestore() && !Collections.disjoint(members, inventory.servicesOf(volume)))
                .forEach(volume -> lines.add(
                        "  volume " + Names.of(volume) + " is not restored: it is external or not in the backup"));
        return lines;
    }

    private static void check(Target target, PendingVolume volume, ProgressLines progress) throws InterruptedException {
        progress.show("volume " + volume.name() + ": ", "checking the snapshot");
        try {
            target.checkSnapshot(volume.name(), volume.snapshot());
        } catch (SkepException e) {
            throw RestorePlan.unreadable(volume, e, "choose an earlier backup with --backup");
        }
    }

    private Void restoreImages(ImageBackups images, Target target, BackupContent backup) throws InterruptedException {
        List<String> missing = images.missingBlobs(backup.objects(), services(backup)).stream()
                .map(blob -> Target.IMAGES + "/" + blob)
                .toList();
        if (!missing.isEmpty()) {
            try (Scratch scratch = target.scratch()) {
                images.restore(
                        backup.objects(),
                        services(backup),
                        target.download(backup.id(), scratch, missing).resolve(Target.IMAGES));
            } catch (IOException e) {
                throw Scratch.failure(e);
            }
        }
        return null;
    }
}
