package org.skep.docker.api.engine;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.Control;
import org.skep.protocol.Task;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds tasks on any node by the name or ID of their container. */
record TaskContainerLookup(Supplier<Optional<Control>> control) {

    private static final Logger LOG = LoggerFactory.getLogger(TaskContainerLookup.class);

    /**
     * A container ID or an ID prefix. Letters beyond hexadecimal are allowed because a task of the process runtime uses
     * the task ID as the container ID.
     */
    private static final Pattern ID_PREFIX = Pattern.compile("[0-9a-z]{4,64}");

    /**
     * @param reference a container ID, an ID prefix, or a container name, which equals the task name;
     *     {@code SERVICE.SLOT} also works
     * @return empty if no task matches, or if this node cannot query the swarm
     */
    Optional<Task> find(String reference) {
        try {
            return control.get().flatMap(current -> find(current, reference));
        } catch (SkepException e) {
            LOG.debug("Cannot look up the task of container {}: {}", reference, e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<Task> find(Control control, String reference) {
        if (reference.contains(".")) {
            return Optional.of(control.tasks().get(reference));
        }
        if (!ID_PREFIX.matcher(reference).matches()) {
            return Optional.empty();
        }
        List<Task> found = control.tasks().list().stream()
                .filter(task -> containerId(task).startsWith(reference))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    static String containerId(Task task) {
        return task.getStatus().getContainer().getContainerId();
    }
}
