package org.skep.compose.projects;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeContainers;
import org.skep.command.support.stack.DependencyGraph;
import org.skep.command.support.stack.ServiceStartStop;
import org.skep.control.Control;
import org.skep.protocol.Service;
import org.skep.protocol.Task;

/**
 * Starts and stops the services of deployed Compose projects. In every method, an empty list of service names
 * selects all services of the project, or of its file.
 */
public record ComposeProjects(
        Control control, List<NodeContainers> containerEngines, InstantSource clock, Session session) {

    /** Creates an instance for the operations that do not signal containers, and so need no engine. */
    public ComposeProjects(Control control, InstantSource clock, Session session) {
        this(control, List.of(), clock, session);
    }

    /** Starts the services and their dependencies that are stopped or have exited, and waits until they are running. */
    public void start(ProjectServices projectServices, List<String> names) throws InterruptedException {
        if (projectServices.all().isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "project " + projectServices.project() + " has no services to start",
                    "\"compose up -d\" creates its services");
        }
        startAndWait(
                projectServices.project(),
                new DependencyGraph(projectServices.findExcludingOneOffs(List.of()))
                        .withDependencies(projectServices.findExcludingOneOffs(names)));
    }

    /** @param killAfter overrides the services' stop grace period */
    public void stop(ProjectServices projectServices, List<String> names, Optional<Duration> killAfter)
            throws InterruptedException {
        stopAndWait(projectServices, projectServices.findExcludingOneOffs(names), killAfter);
    }

    /**
     * Stops the services and starts them again.
     *
     * @param noDeps whether to skip the services that depend on a restarted service with {@code restart: true}
     */
    public void restart(
            ProjectServices projectServices, List<String> names, boolean noDeps, Optional<Duration> killAfter)
            throws InterruptedException {
        List<Service> selected = projectServices.findExcludingOneOffs(names);
        List<Service> services = noDeps
                ? selected
                : new DependencyGraph(projectServices.findExcludingOneOffs(List.of())).withDependents(selected);
        startAndWait(projectServices.project(), stopAndWait(projectServices, services, killAfter));
    }

    /** Sends a signal to the containers. SIGKILL also stops the services. */
    public void kill(ProjectServices projectServices, List<String> names, String signal) throws InterruptedException {
        LocalContainers containers = new LocalContainers(projectServices, containerEngines);
        List<Service> selected = projectServices.find(names);
        if (!isKill(signal)) {
            for (Task task : containers.runningTasks(selected)) {
                containers.engine().signal(LocalContainers.containerId(task), signal);
            }
            return;
        }
        // Scale to zero first, or the orchestrator would replace the killed containers.
        List<Service> stopped = selected.stream().map(startStop()::stop).toList();
        containers.kill(stopped);
        startStop().awaitStopped(stopped);
    }

    private static boolean isKill(String signal) {
        return signal.equalsIgnoreCase(LocalContainers.KILL) || signal.equalsIgnoreCase("KILL") || signal.equals("9");
    }

    /** Returns the services that have no running task. */
    public List<Service> findStopped(ProjectServices projectServices, List<String> names) {
        return projectServices.find(names).stream()
                .filter(service -> !startStop().hasLiveTasks(service))
                .toList();
    }

    private void startAndWait(String project, List<Service> services) throws InterruptedException {
        // A dependency that is still stopped would not delay the tasks of its dependents.
        List<Service> ordered = new DependencyGraph(services).dependenciesFirst();
        startStop()
                .awaitStarted(
                        project,
                        ordered.stream().map(startStop()::start).toList(),
                        ProjectDeployer.UNTIL_RUNNING,
                        /* quiet= */ false);
    }

    List<Service> stopAndWait(ProjectServices projectServices, List<Service> services, Optional<Duration> killAfter)
            throws InterruptedException {
        List<Service> stopping = services.stream().map(startStop()::stop).toList();
        if (killAfter.isPresent() && !startStop().awaitStopped(stopping, killAfter.get())) {
            new LocalContainers(projectServices, containerEngines).kill(stopping);
        }
        startStop().awaitStopped(stopping);
        return stopping;
    }

    private ServiceStartStop startStop() {
        return new ServiceStartStop(control, clock, session);
    }
}
