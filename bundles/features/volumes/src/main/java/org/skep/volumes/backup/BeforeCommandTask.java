package org.skep.volumes.backup;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.access.Principal;
import org.skep.control.server.authz.HostAccessPolicy;
import org.skep.control.server.volume.BackupRights;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.volume.BackupSetting;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;

/** Selects the task in which the {@code before} command of a backup runs. */
record BeforeCommandTask(View view) {

    /** Returns a running task on the node that writes to the volume; empty if no task can change the files. */
    Optional<Task> find(Volume volume, Node node, BackupRights rights) {
        VolumeUse use = new VolumeUse(view);
        Optional<String> name = Optional.of(Names.of(volume));
        List<Task> unfinished = use.tasks(volume).stream()
                .filter(task -> VolumeUse.isLive(task)
                        || VolumeUse.isActive(task) && task.getStatus().getStateValue() < TaskState.ASSIGNED_VALUE)
                .filter(task -> VolumeUse.mounts(task.getSpec()).stream()
                        .anyMatch(mount ->
                                !mount.getReadonly() && use.name(task, mount).equals(name)))
                .sorted(Comparator.comparingLong(Task::getSlot))
                .toList();
        if (unfinished.isEmpty()) {
            return Optional.empty();
        }
        List<Task> writers = unfinished.stream()
                .filter(task -> task.getNodeId().equals(node.getId())
                        && task.getStatus().getState() == TaskState.RUNNING)
                .toList();
        rights.require(BackupSetting.BACKUP_SETTING_BEFORE, writers);
        if (writers.isEmpty()) {
            throw SkepException.state(
                    "BEFORE_COMMAND_FAILED",
                    "the before command cannot run: the task that writes to the volume has not started",
                    "wait for the task, or save the files as they are with --before ''");
        }
        List<String> services = writers.stream()
                .map(task -> task.getServiceAnnotations().getName())
                .distinct()
                .sorted()
                .toList();
        if (services.size() > 1) {
            throw SkepException.state(
                    "BEFORE_COMMAND_FAILED",
                    "cannot choose a task for the before command: several services write to the volume: "
                            + String.join(", ", services),
                    "mount the volume read-only in all but one service, or use the mode stop");
        }
        Optional<Task> task = writers.stream().findFirst();
        task.ifPresent(this::checkHostAccess);
        return task;
    }

    /** Operators can set the command, so the command has the permissions of an operator. */
    private void checkHostAccess(Task task) {
        try {
            new HostAccessPolicy(view).checkTask(new Principal("backup", () -> Role.OPERATOR), task);
        } catch (SkepException e) {
            throw SkepException.external(
                    "BEFORE_COMMAND_FAILED",
                    "the before command may not run in task " + TaskNames.of(task) + ", which has host access",
                    "use the mode stop instead",
                    e);
        }
    }
}
