package org.skep.agent.task;

import org.skep.agent.task.TaskStateMachine.Action;
import org.skep.agent.task.TaskStateMachine.Outcome;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskRuntimeStatus;
import org.skep.protocol.ContainerStatus;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.PortStatus;
import org.skep.protocol.Task;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.worker.WorkerTask;

/** Adds the runtime's details to a task status: container ID, PID, ports and exit code. */
final class RuntimeStatusMapper {

    private RuntimeStatusMapper() {}

    static TaskStatus withRuntimeStatus(
            TaskStatus status, Action action, Outcome outcome, ControllerHandle controllerHandle, WorkerTask record) {
        TaskStatus.Builder builder = status.toBuilder();
        ContainerStatus.Builder container = status.getContainer().toBuilder();
        // Include the Retry outcome, because a task whose start is retried may already be running, but not yet healthy.
        if (action == Action.START && (outcome instanceof Outcome.Done || outcome instanceof Outcome.Retry)) {
            controllerHandle.status().ifPresent(runtimeStatus -> {
                container.setContainerId(runtimeStatus.runtimeId()).setPid((int) runtimeStatus.pid());
                builder.setPortStatus(ports(runtimeStatus, record));
            });
        } else if (outcome instanceof Outcome.Exited exited) {
            if (action == Action.START) {
                controllerHandle
                        .status()
                        .ifPresent(runtimeStatus -> container.setContainerId(runtimeStatus.runtimeId()));
            }
            container.setPid(0).setExitCode(exited.exit().code());
        } else if (TaskStateMachine.isTerminal(status.getState())) {
            container.setPid(0);
            controllerHandle.exit().ifPresent(exit -> container.setExitCode(exit.code()));
        } else {
            return status;
        }
        return builder.setContainer(container).build();
    }

    /**
     * Converts the task's published ports. A task that cannot join the ingress network (the record's {@code host_ports}
     * flag) publishes a host port in place of each ingress port. Such a port is marked as INGRESS, so that the routing
     * mesh sends the task's traffic to the port.
     */
    private static PortStatus ports(TaskRuntimeStatus runtimeStatus, WorkerTask record) {
        PortStatus.Builder ports = PortStatus.newBuilder();
        runtimeStatus
                .ports()
                .forEach(port -> ports.addPorts(PortConfig.newBuilder()
                        .setProtocol(PortConfig.Protocol.valueOf(port.protocol().name()))
                        .setTargetPort(port.target())
                        .setPublishedPort(port.published())
                        .setHostIp(port.address())
                        .setPublishMode(
                                record.getHostPorts() && isIngressPort(record.getTask(), port)
                                        ? PublishMode.INGRESS
                                        : PublishMode.HOST)));
        return ports.build();
    }

    private static boolean isIngressPort(Task task, PublishedPort port) {
        if (port.protocol() == PublishedPort.Protocol.TCP && TaskPorts.of(task).contains(port.target())) {
            return true;
        }
        return task.getEndpoint().getPortsList().stream()
                .anyMatch(config -> config.getPublishMode() == PublishMode.INGRESS
                        && config.getTargetPort() == port.target()
                        && config.getProtocol().name().equals(port.protocol().name()));
    }
}
