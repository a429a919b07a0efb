package org.skep.compose.projects;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeContainers;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.Stacks;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.shell.commands.volume.VolumeRemover;

/**
 * Starts, stops and removes the services of deployed Compose projects. In every method, an empty list of service names
 * selects all services of the project.
 */
public record ComposeProjects(
        Control control, List<NodeContainers> containerEngines, InstantSource clock, Session session) {

    /** Creates an instance for the operations that do not signal containers, and so need no engine. */
    public ComposeProjects(Control control, InstantSource clock, Session session) {
        this(control, List.of(), clock, session);
    }

    /** Starts the services that are stopped or have exited, and waits until they are running. */
    public void start(String project, List<String> names) throws InterruptedException {
        ProjectServices projectServices = new ProjectServices(control, project);
        if (projectServices.all().isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "project " + project + " has no services to start",
                    "\"compose up -d\" creates its services");
        }
        startAndWait(project, projectServices.findExcludingOneOffs(names));
    }

    /** @param killAfter overrides the services' stop grace period */
    public void stop(String project, List<String> names, Optional<Duration> killAfter) throws InterruptedException {
        ProjectServices projectServices = new ProjectServices(control, project);
        stopAndWait(projectServices, projectServices.findExcludingOneOffs(names), killAfter);
    }

    /**
     * Stops the services and starts them again.
     *
     * @param noDeps whether to skip the services that depend on a restarted service with {@code restart: true}
     */
    public void restart(String project, List<String> names, boolean noDeps, Optional<Duration> killAfter)
            throws InterruptedException {
        ProjectServices projectServices = new ProjectServices(control, project);
        List<Service> selected = projectServices.findExcludingOneOffs(names);
        List<Service> services = noDeps
                ? selected
                : new RestartDependents(projectServices.findExcludingOneOffs(List.of())).withDependents(selected);
        startAndWait(project, stopAndWait(projectServices, services, killAfter));
    }

    /** Sends a signal to the containers. SIGKILL also stops the services. */
    public void kill(String project, List<String> names, String signal) throws InterruptedException {
        ProjectServices projectServices = new ProjectServices(control, project);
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
    public List<Service> findStopped(String project, List<String> names) {
        return new ProjectServices(control, project)
                .find(names).stream()
                        .filter(service -> !startStop().hasLiveTasks(service))
                        .toList();
    }

    /** Removes all objects of a project except its volumes. Does not wait for the tasks to be removed. */
    public List<StackChange> remove(String project, Optional<Duration> killAfter) throws InterruptedException {
        if (killAfter.isPresent()) {
            ProjectServices projectServices = new ProjectServices(control, project);
            stopAndWait(projectServices, projectServices.all(), killAfter);
        }
        return control.leader()
                .list(leader -> leader.removeStack(LeaderStub.reference(project)), StackChangeList::getChangesList);
    }

    /**
     * A project's name is often only the name of a directory, so it may also be the name of a stack. The data of such a
     * stack is not the data that the user means.
     */
    public void requireOwnVolumes(String project) {
        Set<String> ownNodes =
                new HashSet<>(Set.of("node.id==" + control.nodes().get("self").getId()));
        new ProjectServices(control, project)
                .all().stream()
                        .map(service -> service.getSpec().getTask())
                        .filter(task -> task.getContainer().containsLabels(SingleNodeBinding.SERVICE_LABEL))
                        .forEach(task -> ownNodes.addAll(task.getPlacement().getConstraintsList()));
        for (Volume volume : volumes(project)) {
            for (VolumeLocation copy : volume.getLocationsList()) {
                if (!ownNodes.contains("node.id==" + copy.getNodeId())) {
                    String name = Names.of(volume);
                    throw SkepException.state(
                            ErrorCodes.IN_USE,
                            "cannot remove the volumes of " + project + ": volume " + name + " has data on node "
                                    + VolumeLocations.nodeName(copy) + ", where the project does not run",
                            "omit --volumes, and then run \"volume rm " + name + "\", which lists the data");
                }
            }
        }
    }

    private List<Volume> volumes(String project) {
        return control.volumes().list().stream()
                .filter(volume ->
                        project.equals(volume.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")))
                .toList();
    }

    /** Removes a project's volumes, and continues after a failure. The outcome has one line for each volume. */
    public Outcome removeVolumes(String project) {
        Node self = control.nodes().get("self");
        String hostname = self.getDescription().getHostname();
        // Removing a volume reports each node that may still have its data. Warn only about this node, because a
        // project's volumes have data only on the node that runs the project.
        Predicate<String> mentionsThisNode = Pattern.compile("(?<![\\w.-])" + Pattern.quote(hostname) + "(?![\\w-])")
                .asPredicate();
        return Outcome.each(volumes(project).stream().map(Names::of).toList(), volume -> {
            RemoveVolumeRequest.Builder request =
                    VolumeRemover.onlyListedCopies(control.volumes().get(volume));
            request.getListedBuilder().addNodeIds(self.getId());
            new VolumeRemover(control, session).remove(request, mentionsThisNode);
            return Outcome.text("Removing volume " + volume);
        });
    }

    private void startAndWait(String project, List<Service> services) throws InterruptedException {
        startStop()
                .awaitStarted(project, services.stream().map(startStop()::start).toList());
    }

    private List<Service> stopAndWait(
            ProjectServices projectServices, List<Service> services, Optional<Duration> killAfter)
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
