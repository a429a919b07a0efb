package org.skep.compose.projects;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.control.Control;
import org.skep.control.access.Principal;

/** Removes the service of a {@code compose run --detach --rm} when its command has ended. */
@Component(service = Controller.class)
public final class OneOffRemover implements Controller {

    /** Marks a detached one-off command that is to be removed after it exits. */
    static final String LABEL = "com.docker.compose.oneoff.rm";

    /** Lets {@code compose run} read the result of a command that ends at once, or that cannot start. */
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(2);

    /** Replaces a watch of all tasks, which would also run this controller while there is no such command. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Index<ServiceInfo> MARKED =
            Index.matching(service -> service.definition().labels().containsKey(LABEL));

    private static final Set<TaskInfo.State> ENDED =
            Set.of(TaskInfo.State.COMPLETE, TaskInfo.State.FAILED, TaskInfo.State.STOPPED);

    private final Consumer<String> removeService;

    /** When to remove each service whose command has ended, by service ID. A node's clock may differ. */
    private Map<String, Instant> removalTimes = Map.of();

    @Activate
    public OneOffRemover(@Reference Control control) {
        this(id -> control.withDefault(Principal.DAEMON).services().remove(id));
    }

    OneOffRemover(Consumer<String> removeService) {
        this.removeService = removeService;
    }

    @Override
    public String name() {
        return "one-offs";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.SERVICES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) {
        SwarmView view = swarm.localView();
        Instant now = swarm.now();
        List<ServiceInfo> marked = view.servicesBy(MARKED).stream().toList();
        Map<String, Instant> times = new HashMap<>();
        for (ServiceInfo service : marked) {
            if (hasEnded(service, view.tasks(service.id()))) {
                times.put(service.id(), removalTimes.getOrDefault(service.id(), now.plus(REMOVAL_DELAY)));
            }
        }
        removalTimes = times;
        times.forEach((id, time) -> {
            if (!time.isAfter(now)) {
                removeIfPresent(id);
            }
        });
        return marked.isEmpty() ? Optional.empty() : Optional.of(POLL_INTERVAL);
    }

    /** A service without tasks is new, unless the service was scaled to 0. */
    private static boolean hasEnded(ServiceInfo service, List<TaskInfo> tasks) {
        return tasks.isEmpty()
                ? service.definition().replicas() == 0
                : tasks.stream().map(TaskInfo::state).allMatch(ENDED::contains);
    }

    /** Ignores a missing service, because a command may remove the service concurrently. */
    private void removeIfPresent(String id) {
        try {
            removeService.accept(id);
        } catch (SkepException e) {
            if (!e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
        }
    }
}
