package org.skep.docker.api.engine;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.docker.json.Tree;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;

/** Builds the container inspect response for a task from swarm state. */
final class TaskContainerJson {

    private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

    /** The exit code that engines report for a container that could not start. */
    private static final int START_FAILED = 128;

    private TaskContainerJson() {}

    static Map<String, Object> of(Task task) {
        ContainerSpec spec = task.getSpec().getContainer();
        List<String> command = Stream.concat(spec.getCommandList().stream(), spec.getArgsList().stream())
                .toList();
        return new Tree()
                .put("Id", TaskContainerLookup.containerId(task))
                .put("Created", Tree.time(task.getMeta().getCreatedAt()))
                .put("Path", command.isEmpty() ? "" : command.get(0))
                .put("Args", command.isEmpty() ? command : command.subList(1, command.size()))
                .put("State", state(task.getStatus()))
                .put("Image", spec.getImage())
                .put("Name", "/" + TaskNames.full(task))
                .put("RestartCount", 0)
                .put("Platform", "linux")
                .put("HostConfig", Map.of("NetworkMode", "default"))
                .put(
                        "Mounts",
                        Tree.list(
                                spec.getMountsList(),
                                mount -> new Tree()
                                        .put("Type", Tree.word(mount.getType()))
                                        .put("Source", mount.getSource())
                                        .put("Destination", mount.getTarget())
                                        .put("RW", !mount.getReadonly())
                                        .build()))
                .put("Config", config(task, spec))
                .put("NetworkSettings", Map.of("Networks", networks(task)))
                .build();
    }

    private static Map<String, Object> state(TaskStatus status) {
        boolean running = status.getState() == TaskState.RUNNING;
        boolean ended = status.getState().getNumber() > TaskState.RUNNING.getNumber();
        return new Tree()
                .put("Status", running ? "running" : ended ? "exited" : "created")
                .put("Running", running)
                .put("Paused", false)
                .put("Restarting", false)
                .put("Dead", false)
                .put("Pid", status.getContainer().getPid())
                .put("ExitCode", exitCode(status))
                .put("Error", status.getErr())
                .put("StartedAt", status.hasRunningSince() ? Tree.time(status.getRunningSince()) : ZERO_TIME)
                .put("FinishedAt", ended ? Tree.time(status.getTimestamp()) : ZERO_TIME)
                .build();
    }

    /**
     * Returns the task's exit code. A task that failed before its container ran has the stored code 0, which clients
     * would read as success, so {@link #START_FAILED} is returned instead.
     */
    private static int exitCode(TaskStatus status) {
        int code = status.getContainer().getExitCode();
        boolean failed = status.getState() == TaskState.FAILED || status.getState() == TaskState.REJECTED;
        return failed && code == 0 ? START_FAILED : code;
    }

    private static Map<String, Object> config(Task task, ContainerSpec spec) {
        return new Tree()
                .put("Hostname", spec.getHostname())
                .put("User", spec.getUser())
                .put("Tty", spec.getTty())
                .put("OpenStdin", spec.getOpenStdin())
                .put("Env", List.copyOf(spec.getEnvList()))
                .put("Cmd", List.copyOf(spec.getArgsList()))
                .put("Image", spec.getImage())
                .put("WorkingDir", spec.getDir())
                .put("Entrypoint", List.copyOf(spec.getCommandList()))
                .put("Labels", labels(task, spec))
                .build();
    }

    /** Tools use these labels to find a container's service and node. */
    private static Map<String, String> labels(Task task, ContainerSpec spec) {
        Map<String, String> labels = new TreeMap<>(spec.getLabelsMap());
        labels.put("com.docker.swarm.node.id", task.getNodeId());
        labels.put("com.docker.swarm.service.id", task.getServiceId());
        labels.put("com.docker.swarm.service.name", task.getServiceAnnotations().getName());
        labels.put("com.docker.swarm.task", "");
        labels.put("com.docker.swarm.task.id", task.getId());
        labels.put("com.docker.swarm.task.name", TaskNames.full(task));
        return labels;
    }

    private static Map<String, Object> networks(Task task) {
        Map<String, Object> networks = new TreeMap<>();
        for (NetworkAttachment attachment : task.getNetworksList()) {
            String[] address = attachment.getAddressesCount() == 0
                    ? new String[] {"", "0"}
                    : attachment.getAddresses(0).split("/");
            networks.put(
                    attachment.getNetwork().getSpec().getAnnotations().getName(),
                    new Tree()
                            .put("NetworkID", attachment.getNetwork().getId())
                            .put("IPAddress", address[0])
                            .put("IPPrefixLen", address.length > 1 ? Integer.parseInt(address[1]) : 0)
                            .put("Aliases", List.copyOf(attachment.getAliasesList()))
                            .build());
        }
        return networks;
    }
}
