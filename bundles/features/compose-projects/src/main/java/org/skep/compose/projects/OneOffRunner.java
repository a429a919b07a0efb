package org.skep.compose.projects;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeImages;
import org.skep.command.support.progress.FailureReport;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.progress.StatusPoller;
import org.skep.command.support.service.Requesters;
import org.skep.command.support.stack.StackSpecs;
import org.skep.command.support.task.TaskExecRunner;
import org.skep.compose.Project;
import org.skep.compose.Service;
import org.skep.control.Control;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceStatus;
import org.skep.control.status.SlotStatus;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Names;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.reach.ExecStart;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackSpec;
import org.skep.shell.feature.Features;

/** Runs a one-off command as a temporary service, for {@code compose run}. */
public record OneOffRunner(
        Project loaded,
        Control control,
        List<NodeImages> imageEngines,
        Features features,
        InstantSource clock,
        Session session) {

    /**
     * Starts the service's dependencies, and then the command.
     *
     * @param project the service and its dependencies
     * @param noRecreate whether the dependencies that exist keep their settings
     * @return the command's exit status, or the container's name if the container is detached
     */
    public Outcome run(Project project, String service, OneOffSpec oneOff, boolean noRecreate)
            throws InterruptedException {
        ProjectDeployer deployer = new ProjectDeployer(loaded, control, imageEngines, features, clock, session);
        Project prepared = deployer.prepare(project, Optional.empty());
        Map<String, Service> dependencies = new LinkedHashMap<>(prepared.services());
        ServiceSpec spec = oneOff.toServiceSpec(dependencies.remove(service).spec(), prepared, session);
        Project required = deployer.retainVolumes(prepared.withServices(dependencies), /* renewed= */ Set.of());
        List<StackChange> changes = deployer.deploy(
                project.name(),
                requiredStack(spec, noRecreate ? withDeployedSettings(required) : required),
                /* prune= */ false);
        boolean quiet = false;
        new StackConvergence(control, clock, session, ProjectDeployer.UNTIL_RUNNING)
                .await(project.name(), deployer.start(changes, /* forceRecreate= */ false), quiet);
        String serviceId =
                control.services().create(spec, Requesters.of(session)).getId();
        if (oneOff.detach()) {
            try {
                awaitTask(serviceId, Goal.TASK_STARTED);
            } catch (SkepException e) {
                // Remove the service, or the command could still start later, after its failure was reported.
                control.services().remove(serviceId);
                throw e;
            }
            return Outcome.text(spec.getAnnotations().getName());
        }
        try {
            return new TaskExecRunner(control, session)
                    .run(ExecStart.newBuilder()
                            .setTaskId(awaitTask(serviceId, Goal.TASK_STARTING).getId())
                            .setAttach(true)
                            .addAllCommand(oneOff.command())
                            .setInput(oneOff.tty() || session.screen().isEmpty())
                            .setTerminal(oneOff.tty()));
        } finally {
            control.services().remove(serviceId);
        }
    }

    private Project withDeployedSettings(Project project) {
        Map<String, ServiceSpec> deployed = new HashMap<>();
        control.services()
                .ofStack(project.name())
                .forEach(existing -> deployed.put(Names.of(existing), existing.getSpec()));
        Map<String, Service> services = new LinkedHashMap<>(project.services());
        services.replaceAll((_, service) -> service.withSpec(
                deployed.getOrDefault(service.spec().getAnnotations().getName(), service.spec())));
        return project.withServices(services);
    }

    /** Returns the stack that the command requires: its dependencies, and the volumes that the command mounts. */
    private static StackSpec requiredStack(ServiceSpec oneOff, Project dependencies) {
        List<ServiceSpec> services = StackSpecs.services(dependencies);
        List<ServiceSpec> all = new ArrayList<>(services);
        all.add(oneOff);
        return StackSpecs.of(dependencies, services).toBuilder()
                .clearVolumes()
                .addAllVolumes(StackSpecs.of(dependencies, all).getVolumesList())
                .build();
    }

    /**
     * Waits until the task reaches the goal, and prints each reason for a delay. Fails if the task cannot start.
     *
     * <p>{@code standing().places()} lists the slots of a service. A one-off service has exactly one slot.
     */
    private Task awaitTask(String serviceId, Goal goal) throws InterruptedException {
        Set<String> printed = new HashSet<>();
        DeploymentStatus status = new StatusPoller(control, clock)
                .await(Map.of(serviceId, goal), ProjectDeployer.UNTIL_RUNNING, current -> {
                    for (SlotStatus slot :
                            current.services().get(0).serviceState().slots()) {
                        String reason = slot.task().getStatus().getErr();
                        if (TaskStatuses.isLive(slot.task()) && !reason.isEmpty() && printed.add(reason)) {
                            session.err().println("waiting: " + reason);
                            session.err().flush();
                        }
                    }
                });
        ServiceStatus oneOff = status.services().get(0);
        if (!status.succeeded()) {
            new FailureReport(control, session).print(status);
            throw SkepException.state(
                    "TASK_REJECTED", "the command cannot start: " + FailureReport.summary(status, oneOff.name()), "");
        }
        Task task = oneOff.serviceState().slots().get(0).task();
        if (TaskStatuses.isLive(task)
                || goal == Goal.TASK_STARTED && TaskStatuses.exitCode(task).isPresent()) {
            return task;
        }
        String error = task.getStatus().getErr();
        throw SkepException.state(
                "TASK_REJECTED", error.isEmpty() ? "the task exited before the client could attach to it" : error, "");
    }
}
