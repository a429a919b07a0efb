package org.skep.shell.commands.compose;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.compose.SwarmNames;
import org.skep.control.Control;
import org.skep.control.Stacks;
import org.skep.control.standing.TaskStatuses;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Times;

/** What the swarm has of a project. People call its services as the files do. */
record ProjectServices(Control control, String project) {

    /** On a one-off command that nobody needs once it has ended. */
    static final String REMOVED_LABEL = "com.docker.compose.oneoff.rm";

    List<Service> all() {
        return control.services().list().stream()
                .filter(service ->
                        project.equals(service.getSpec().getAnnotations().getLabelsOrDefault(Stacks.LABEL, "")))
                .sorted(Comparator.comparing(this::name))
                .toList();
    }

    /**
     * @param names empty for all
     * @throws SkepException {@code NOT_FOUND} if one of them does not exist
     */
    List<Service> named(List<String> names) {
        List<Service> all = all();
        if (names.isEmpty()) {
            return all;
        }
        Set<String> unknown = new HashSet<>(names);
        all.forEach(service -> unknown.removeAll(acceptedNames(service)));
        if (!unknown.isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    "project " + project + " has no service " + String.join(", ", unknown),
                    all.isEmpty()
                            ? "\"compose up -d\" creates its services"
                            : "it has " + all.stream().map(this::name).collect(Collectors.joining(", ")));
        }
        return all.stream()
                .filter(service -> !Collections.disjoint(names, acceptedNames(service)))
                .toList();
    }

    /** As {@link #named}, but one-off commands are left alone unless they are named. */
    List<Service> ofFiles(List<String> names) {
        return named(names).stream()
                .filter(service ->
                        !names.isEmpty() || !service.getSpec().getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL))
                .toList();
    }

    /** One-off commands that were left running go with the next one: nobody waited for their end. */
    void removeEnded() {
        for (Service service : all()) {
            if (service.getSpec().getAnnotations().containsLabels(REMOVED_LABEL)) {
                List<Task> tasks = control.tasks().ofService(service.getId());
                if (!tasks.isEmpty() && tasks.stream().noneMatch(TaskStatuses::isLive)) {
                    removeOnce(service);
                }
            }
        }
    }

    /** Another line may do the same at this moment. */
    private void removeOnce(Service service) {
        try {
            control.services().remove(service.getId());
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
        }
    }

    List<Task> tasks() {
        return control.tasks().list().stream()
                .filter(task -> project.equals(task.getServiceAnnotations().getLabelsOrDefault(Stacks.LABEL, "")))
                .toList();
    }

    /** The newest task of each place, as docker compose has one container there. */
    List<Task> newest(Service service) {
        return newest(control.tasks().ofService(service.getId()));
    }

    /** @param tasks those of one service */
    static List<Task> newest(List<Task> tasks) {
        Map<Long, Task> places = new TreeMap<>();
        tasks.stream()
                .sorted(Comparator.comparing(
                        task -> Times.instant(task.getMeta().getCreatedAt())))
                .forEach(task -> places.put(task.getSlot(), task));
        return List.copyOf(places.values());
    }

    /** As the files have it. */
    String name(Service service) {
        return key(
                service.getSpec().getAnnotations().getName(), service.getSpec().getTask());
    }

    String name(Task task) {
        return key(task.getServiceAnnotations().getName(), task.getSpec());
    }

    /** The name in the swarm lacks the dots of a key, and the end of a long key. One-off commands have names of their own. */
    private String key(String swarmName, TaskSpec task) {
        String key = task.getContainer().getLabelsOrDefault(OneNode.SERVICE, "");
        return SwarmNames.service(project, key).equals(swarmName) ? key : shortened(swarmName);
    }

    private List<String> acceptedNames(Service service) {
        return List.of(
                name(service), shortened(service.getSpec().getAnnotations().getName()));
    }

    /** {@code PROJECT-SERVICE-1}, as docker compose would call its container. */
    String container(Task task) {
        return project + "-" + name(task) + "-" + task.getSlot();
    }

    private String shortened(String name) {
        return name.startsWith(project + "_") ? name.substring(project.length() + 1) : name;
    }
}
