package org.skep.backups.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.TimeoutOption;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.node.NodeDisk;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Scratch;
import org.skep.backups.repository.Target;
import org.skep.backups.restore.PendingVolume;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.SavedVolume;
import org.skep.command.support.Confirmation;
import org.skep.command.support.completion.BackupTargetNames;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup-target forget}: deletes backups of the swarm that the user names. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup-target forget")
@Needs(Permission.MANAGE_SWARM)
@Command(
        name = "forget",
        description = {
            "Delete backups of the swarm",
            "Also deletes their snapshots of volumes, unless another backup needs them."
        })
public final class BackupTargetForget implements ShellCommand, Validatable {

    @Parameters(
            index = "0",
            paramLabel = "TARGET",
            description = "Name of the target",
            completionCandidates = BackupTargetNames.class)
    private String name;

    @Recorded
    @Parameters(index = "1..*", arity = "1..*", paramLabel = "BACKUP", description = "Backup IDs")
    private List<String> prefixes;

    @Option(
            names = {"-f", "--force"},
            description = "Do not prompt for confirmation")
    private boolean force;

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    private final Swarm swarm;
    private final ManagerStore store;
    private final NodeDisk disk;

    @Activate
    public BackupTargetForget(@Reference Swarm swarm, @Reference ManagerStore store, @Reference NodeDisk disk) {
        this.swarm = swarm;
        this.store = store;
        this.disk = disk;
    }

    @Override
    public void validate() {
        if (prefixes.contains("")) {
            throw SkepException.user("INVALID_ARGUMENT", "a backup ID is empty", "\"backup ls\" shows the IDs");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return timeout.callOrAbort(
                "backup target " + name,
                "see \"backup ls\" and \"volume snapshots\", and delete what remains with \"volume forget\"",
                () -> forget(session));
    }

    private Outcome forget(Session session) throws InterruptedException {
        requireIdle();
        Target target = disk.target(new BackupTargets(store.localView()).get(name));
        List<VolumeSnapshot> all = target.backups();
        List<BackupContent> chosen = new ArrayList<>();
        try {
            for (String prefix : prefixes) {
                chosen.add(target.open(all, prefix));
            }
        } catch (IOException e) {
            throw Scratch.failure(e);
        }
        String warning = "This will delete these backups of the swarm."
                + chosen.stream().map(backup -> "\n  " + backup).collect(Collectors.joining());
        if (!force && !new Confirmation(session).confirm(warning)) {
            throw SkepException.user("CANCELLED", "backup-target forget has been cancelled", "");
        }
        requireIdle();
        List<String> ids = chosen.stream().map(BackupContent::id).distinct().toList();
        target.deleteBackups(ids);
        deleteSnapshots(target, chosen);
        return new Outcome.Text(ids.stream().map(DeletionRules::shortId).toList());
    }

    private void requireIdle() throws InterruptedException {
        SwarmView view = swarm.view();
        if (view.restoreMode() != RestoreMode.NONE
                || !PendingVolume.all(store.localView()).isEmpty()
                || view.resources(BackupJob.RUN).stream()
                        .anyMatch(run -> run.value().job().target().equals(name))) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    "cannot delete backups in target " + name
                            + " during a backup, a restore test, a restore or a rehearsal",
                    "\"backup status\" shows the operations");
        }
    }

    private static void deleteSnapshots(Target target, List<BackupContent> deleted) throws InterruptedException {
        Set<String> required = target.requiredRuns();
        Map<String, List<String>> byVolume = deleted.stream()
                .flatMap(backup -> backup.volumes().stream())
                .filter(volume -> !required.contains(volume.backupId()))
                .collect(Collectors.groupingBy(
                        SavedVolume::name, Collectors.mapping(SavedVolume::snapshot, Collectors.toList())));
        for (Map.Entry<String, List<String>> snapshots : byVolume.entrySet()) {
            target.volume(snapshots.getKey()).delete(snapshots.getValue());
        }
    }
}
