package org.skep.volumes.backup;

import com.google.protobuf.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.Stacks;
import org.skep.control.server.volume.BackupRights;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.VolumeVerification;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.rules.RegistryAuthInjector;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/** Builds the request for a restore test, with the settings of the service that mounts the volume. */
record VerificationPlanner(View view, Volume volume, Node node) {

    private static final Duration DEFAULT_COMMAND_TIMEOUT =
            Duration.newBuilder().setSeconds(3600).build();

    /** @param source names the repository and the snapshot */
    ReachRequest request(VolumeBackupStep source) {
        VolumeBackupPolicy policy = volume.getSpec().getBackup();
        VolumeVerification.Builder request = VolumeVerification.newBuilder()
                .setTarget(source.getTarget())
                .setSourceVolume(source.getSourceVolume())
                .setSnapshot(source.getSnapshot());
        if (policy.getVerifyCount() > 0) {
            request.setCommand(command(policy.getVerifyList()))
                    .setCommandTimeout(policy.hasTimeout() ? policy.getTimeout() : DEFAULT_COMMAND_TIMEOUT);
        }
        return ReachRequest.newBuilder().setVolumeVerification(request).build();
    }

    private TaskSpec command(List<String> command) {
        Task task = RegistryAuthInjector.inject(sampleTask(), view);
        new BackupRights(view, volume).require(BackupSetting.BACKUP_SETTING_VERIFY, List.of(task));
        NodeDescription host = node.getDescription();
        ContainerSpec expanded = TaskTemplates.expand(
                task.toBuilder().setNodeId(node.getId()).build(),
                new TaskTemplates.NodeFields(
                        host.getHostname(),
                        host.getPlatform().getOs(),
                        host.getPlatform().getArchitecture()));
        return TaskSpec.newBuilder()
                .setResources(task.getSpec().getResources())
                .setContainer(expanded.toBuilder()
                        .clearCommand()
                        .addAllCommand(command)
                        .clearMounts()
                        .addAllMounts(mounts(task)))
                .build();
    }

    /** Prefers a service that writes to the volume. The service need not be running. */
    private Task sampleTask() {
        // A user who is limited to the volume's stack can set the command, and must not read other stacks' services.
        String stack = Stacks.nameOf(volume.getSpec().getAnnotations());
        List<Task> tasks = view.services().all().stream()
                .filter(service -> stack.isEmpty()
                        || stack.equals(Stacks.nameOf(service.getSpec().getAnnotations())))
                .flatMap(service -> VolumeUse.possibleTasks(service, volume)
                        .map(task -> task.toBuilder()
                                .setSpec(SpecsInUse.effective(service).getTask())
                                .build())
                        .filter(task -> !mounts(task).isEmpty())
                        .limit(1))
                .sorted(Comparator.comparing(VerificationPlanner::serviceName))
                .toList();
        if (tasks.isEmpty()) {
            throw SkepException.state(
                    "VERIFY_COMMAND_FAILED",
                    "cannot choose an image for the verify command: no service"
                            + (stack.isEmpty() ? "" : " of stack " + stack) + " mounts the volume",
                    "deploy the service, or run \"volume update " + Names.of(volume) + " --backup-verify ''\"");
        }
        List<Task> writers = tasks.stream()
                .filter(task -> !mounts(task).stream().allMatch(Mount::getReadonly))
                .toList();
        if (writers.stream()
                        .map(task -> task.getSpec().getContainer().getImage())
                        .distinct()
                        .count()
                > 1) {
            throw SkepException.state(
                    "VERIFY_COMMAND_FAILED",
                    "cannot choose an image for the verify command: services with different images write to the volume: "
                            + writers.stream()
                                    .map(VerificationPlanner::serviceName)
                                    .collect(Collectors.joining(", ")),
                    "mount the volume read-only in all but one service");
        }
        return (writers.isEmpty() ? tasks : writers).get(0);
    }

    private List<Mount> mounts(Task task) {
        return VolumeUse.mounts(task.getSpec()).stream()
                .filter(mount -> new VolumeUse(view).name(task, mount).equals(Optional.of(Names.of(volume))))
                .toList();
    }

    private static String serviceName(Task task) {
        return task.getServiceAnnotations().getName();
    }
}
