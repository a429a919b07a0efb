package org.skep.compose.projects;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.progress.DataNotice;
import org.skep.command.support.progress.FailureReport;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.stack.ServiceStartStop;
import org.skep.control.Control;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.stack.StackChange;

/**
 * Runs a deployed project in the foreground: starts the project's services, streams the services' logs and determines
 * the exit status. An interrupt (Ctrl-C) stops the services.
 */
public final class AttachedProject {

    /**
     * The options of {@code compose up} without {@code --detach}.
     *
     * @param exitCodeFrom the service whose exit code the command returns, or empty
     */
    public record Options(boolean logPrefixes, boolean abortOnExit, String exitCodeFrom) {}

    private final ProjectDeployer deployer;
    private final Control control;
    private final Session session;
    private final ProjectServices projectServices;
    private final List<StackChange> changes;
    private final Set<String> serviceIds;
    private final Instant startTime;
    private final Options options;

    /** @param startTime a time before the deploy; tasks that exited earlier are ignored */
    AttachedProject(
            ProjectDeployer deployer, String project, List<StackChange> changes, Instant startTime, Options options) {
        this.deployer = deployer;
        this.control = deployer.control();
        this.session = deployer.session();
        this.projectServices = new ProjectServices(control, project);
        this.changes = changes;
        this.serviceIds = changes.stream()
                .filter(ProjectDeployer::isDeployedService)
                .map(StackChange::getId)
                .collect(Collectors.toSet());
        this.startTime = startTime;
        this.options = options;
    }

    Outcome run(boolean forceRecreate, DataNotice data) throws InterruptedException {
        boolean stopOnFirstExit =
                options.abortOnExit() || !options.exitCodeFrom().isEmpty();
        try {
            boolean quiet = false;
            DeploymentStatus startStatus = data.printAfter(
                    () -> new StackConvergence(control, deployer.clock(), session, ProjectDeployer.UNTIL_RUNNING)
                            .follow(deployer.start(changes, forceRecreate), quiet));
            Outcome outcome;
            // True if all containers started, even if some have since exited with an error.
            if (startStatus.onlyProgramsFailed()) {
                new LogAttachment(projectServices, session, options.logPrefixes())
                        .follow(serviceIds, startTime, stopOnFirstExit);
                outcome = options.exitCodeFrom().isEmpty()
                        ? projectExitStatus()
                        : serviceExitStatus(options.exitCodeFrom());
            } else {
                // Report the failure now: a container that cannot start never exits, so waiting for its exit would
                // hang.
                new FailureReport(control, session).print(startStatus);
                outcome = Outcome.exit(1, StackConvergence.notConverged(projectServices.project(), startStatus));
            }
            if (stopOnFirstExit) {
                stop();
            }
            return outcome;
        } catch (InterruptedException e) {
            stop();
            throw new InterruptedException();
        }
    }

    private Stream<Service> services() {
        return projectServices.all().stream().filter(service -> serviceIds.contains(service.getId()));
    }

    private void stop() throws InterruptedException {
        session.err().println("Stopping " + projectServices.project());
        session.err().flush();
        ServiceStartStop startStop = new ServiceStartStop(control, deployer.clock(), session);
        startStop.awaitStopped(services().map(startStop::stop).toList());
    }

    /**
     * Returns a failure if any container failed. Containers that are still running do not count as failed, because this
     * command stops them.
     */
    private Outcome projectExitStatus() {
        return services()
                .map(service -> control.tasks().ofService(service.getId()))
                .map(tasks -> options.abortOnExit()
                        ? LogAttachment.finalTasks(tasks, startTime)
                        : ProjectServices.newestTasks(tasks))
                .flatMap(List::stream)
                .filter(TaskStatuses::hasFailed)
                .findFirst()
                .map(task -> options.abortOnExit() ? exitStatus(task) : Outcome.exit(1, failure(task)))
                .orElseGet(Outcome::done);
    }

    /** Returns status 0 only if every container of the service exited with 0. */
    private Outcome serviceExitStatus(String service) {
        String id = projectServices.find(List.of(service)).get(0).getId();
        List<Task> tasks = LogAttachment.finalTasks(control.tasks().ofService(id), startTime);
        Optional<Task> unfinished = tasks.stream()
                .filter(task -> task.getStatus().getState() != TaskState.COMPLETE)
                .findFirst();
        return tasks.stream()
                .filter(TaskStatuses::hasFailed)
                .findFirst()
                .or(() -> unfinished)
                .map(this::exitStatus)
                .orElseGet(() -> tasks.isEmpty() ? Outcome.failed() : Outcome.exit(0));
    }

    private Outcome exitStatus(Task task) {
        OptionalInt code = TaskStatuses.exitCode(task);
        return code.isPresent() ? Outcome.exit(code.getAsInt()) : Outcome.exit(1, failure(task));
    }

    private SkepException failure(Task task) {
        return SkepException.state(
                "TASK_FAILED",
                "container " + projectServices.containerName(task) + " " + LogAttachment.describeExit(task),
                "");
    }
}
