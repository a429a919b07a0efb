package org.skep.compose.projects;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.compose.Project;
import org.skep.compose.SwarmNames;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.status.TaskStatuses;
import org.skep.protocol.LogPosition;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.Protocol;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;

/**
 * Looks up the deployed services and tasks of this node's project by the names in its Compose files.
 *
 * @param file limits a command without service names to the services that the file and its profiles select
 */
public record ProjectServices(Control control, String project, Optional<Project> file) {

    public ProjectServices(Control control, String project) {
        this(control, project, Optional.empty());
    }

    List<Service> all() {
        return ProjectOwnership.of(control, project).own().stream()
                .sorted(Comparator.comparing(this::name))
                .toList();
    }

    /**
     * @param names the service names, or empty for all services
     * @throws SkepException {@code NOT_FOUND} if a service does not exist
     */
    public List<Service> find(List<String> names) {
        List<Service> all = all();
        if (names.isEmpty()) {
            return all.stream().filter(service -> isSelected(file, service)).toList();
        }
        Set<String> unknown = new HashSet<>(names);
        all.forEach(service -> unknown.removeAll(acceptedNames(service)));
        if (!unknown.isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "project " + project + " has no service " + String.join(", ", unknown),
                    all.isEmpty()
                            ? "\"compose up -d\" creates its services"
                            : "its services are " + all.stream().map(this::name).collect(Collectors.joining(", ")));
        }
        return all.stream()
                .filter(service -> !Collections.disjoint(names, acceptedNames(service)))
                .toList();
    }

    /** As {@link #find}, but excludes one-off commands unless they are named. */
    List<Service> findExcludingOneOffs(List<String> names) {
        return find(names).stream()
                .filter(service ->
                        !names.isEmpty() || !service.getSpec().getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL))
                .toList();
    }

    /** Returns whether {@code up} would start the service with these files and profiles, or there are no files. */
    static boolean isSelected(Optional<Project> file, Service service) {
        return file.map(named -> named.services().containsKey(definingKey(service)))
                .orElse(true);
    }

    /** Returns the services that the files do not define, in any profile. */
    static List<Service> orphans(Project file, List<Service> services) {
        return services.stream()
                .filter(service -> !isSelected(Optional.of(file), service)
                        && !file.inactive().contains(SwarmNames.service(file.name(), definingKey(service))))
                .toList();
    }

    /** A one-off command belongs to the service that it ran. */
    private static String definingKey(Service service) {
        return service.getSpec().getTask().getContainer().getLabelsOrDefault(SingleNodeBinding.SERVICE_LABEL, "");
    }

    static void warnAboutOrphans(List<Service> orphans, Session session) {
        if (!orphans.isEmpty()) {
            session.err()
                    .println("warning: the project has services that are not in the Compose files: "
                            + orphans.stream().map(Names::of).sorted().collect(Collectors.joining(", "))
                            + "; to remove these services, add --remove-orphans");
        }
    }

    List<Task> tasks() {
        return control.tasks().ofStack(project);
    }

    /** Returns the newest task of each slot, which corresponds to one Docker Compose container. */
    public List<Task> newestTasks(Service service) {
        return newestTasks(control.tasks().ofService(service.getId()));
    }

    /** @param tasks the tasks of one service */
    static List<Task> newestTasks(List<Task> tasks) {
        Map<Long, Task> tasksBySlot = new TreeMap<>();
        tasks.stream()
                .filter(task -> !PreStartSteps.isStep(task))
                .sorted(LogPosition.OLDEST_TASK_FIRST)
                .forEach(task -> tasksBySlot.put(task.getSlot(), task));
        return List.copyOf(tasksBySlot.values());
    }

    /** Returns the service's key in the Compose files. */
    public String name(Service service) {
        return key(
                service.getSpec().getAnnotations().getName(), service.getSpec().getTask());
    }

    public String name(Task task) {
        return key(task.getServiceAnnotations().getName(), task.getSpec());
    }

    /**
     * Returns the service's key in the Compose files. Prefers the {@code com.docker.compose.service} label, because the
     * swarm name has its dots replaced and may be truncated. For a one-off command, returns the swarm name without the
     * project prefix.
     */
    private String key(String swarmName, TaskSpec task) {
        String key = task.getContainer().getLabelsOrDefault(SingleNodeBinding.SERVICE_LABEL, "");
        return SwarmNames.service(project, key).equals(swarmName) ? key : stripProjectPrefix(swarmName);
    }

    private List<String> acceptedNames(Service service) {
        return List.of(
                name(service),
                stripProjectPrefix(service.getSpec().getAnnotations().getName()));
    }

    /** Returns {@code PROJECT-SERVICE-1}, the name that Docker Compose would give the container. */
    public String containerName(Task task) {
        return project + "-" + name(task) + "-" + task.getSlot();
    }

    private String stripProjectPrefix(String name) {
        return name.startsWith(project + "_") ? name.substring(project.length() + 1) : name;
    }

    /** Finds the host port on which a running container publishes a container port. */
    public Optional<PortConfig> findPublishedPort(String service, int index, int port, Protocol protocol) {
        return control.tasks().ofService(find(List.of(service)).get(0).getId()).stream()
                .filter(task -> TaskStatuses.isLive(task) && task.getSlot() == index)
                .flatMap(task -> task.getStatus().getPortStatus().getPortsList().stream())
                .filter(published -> published.getTargetPort() == port && published.getProtocol() == protocol)
                .findFirst();
    }

    /** Returns the newest task of each slot for every Compose project of this node, sorted by project name. */
    public static Map<String, List<Task>> tasksByProject(Control control) {
        Map<String, List<Task>> tasksByService =
                control.tasks().list().stream().collect(Collectors.groupingBy(Task::getServiceId));
        Map<String, List<Task>> projects = new TreeMap<>();
        Node self = control.nodes().get("self");
        for (Service service : control.services().list()) {
            if (ProjectOwnership.isOwnedBy(service, self)) {
                String name = service.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, "");
                projects.computeIfAbsent(name, _ -> new ArrayList<>())
                        .addAll(newestTasks(tasksByService.getOrDefault(service.getId(), List.of())));
            }
        }
        return projects;
    }
}
