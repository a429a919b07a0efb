package org.skep.command.support.progress;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.control.ServiceChanges.Follower;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.rules.ConstraintRejection;

/** Waits for the tasks of a service without replicas. Users then copy the data, and a task can write until it has exited. */
record StoppingTasks(Control control, InstantSource clock, Session session) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    static boolean hasNoReplicas(Service service) {
        return service.getSpec().hasReplicated()
                && service.getSpec().getReplicated().getReplicas() == 0;
    }

    /**
     * Returns at once if the service has replicas.
     *
     * @throws SkepException {@code TIMEOUT}
     */
    void await(Service service, Instant deadline) throws InterruptedException {
        if (!hasNoReplicas(service)) {
            return;
        }
        DownNodes downNodes = new DownNodes(control);
        Predicate<List<Task>> haveExited =
                tasks -> tasks.stream().map(Task::getNodeId).allMatch(downNodes::contains);
        try (Follower changes = control.changes().follow(service.getId())) {
            List<Task> remaining = new WaitLoop<List<Task>>(
                            () -> find(service.getId()), tasks -> changes.next(POLL_INTERVAL))
                    .deadline(clock, deadline)
                    .until(haveExited);
            if (!clock.instant().isBefore(deadline) && !haveExited.test(remaining)) {
                throw SkepException.state(
                        "TIMEOUT",
                        "the tasks of service " + Names.of(service) + " have not exited in time",
                        "see \"service ps " + Names.of(service) + "\"");
            }
            downNodes.warn(remaining, session);
        }
    }

    private List<Task> find(String serviceId) {
        return hasNoReplicas(control.services().get(serviceId))
                ? control.tasks().allOfService(serviceId).stream()
                        .filter(ConstraintRejection::isOnNode)
                        .toList()
                : List.of();
    }
}
