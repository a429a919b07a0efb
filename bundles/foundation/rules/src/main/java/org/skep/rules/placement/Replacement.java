package org.skep.rules.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.rules.SpecsInUse;
import org.skep.rules.placement.Verdict.Cause;
import org.skep.store.View;

/**
 * The working tasks that an operation would stop, as the input of a {@link ReplacementCheck}. The operations differ in
 * where the replacements may run, and in which obstacles they accept.
 */
public abstract class Replacement {

    /** Tasks, with the service and the specification of their replacements. */
    record Group(Service service, ServiceSpec spec, List<Task> tasks) {}

    final View view;
    final List<Group> groups;
    final Optional<Duration> maxPullTime;

    Replacement(View view, List<Group> groups, Optional<Duration> maxPullTime) {
        this.view = view;
        this.groups = groups;
        this.maxPullTime = maxPullTime;
    }

    /** Groups the tasks by their revisions. Leaves out the tasks of removed services. */
    static List<Group> restarting(View view, List<Task> tasks) {
        Map<List<Object>, Group> groups = new LinkedHashMap<>();
        for (Task task : tasks) {
            view.services().get(task.getServiceId()).ifPresent(service -> {
                Service revision = SpecsInUse.revisionOf(task, service);
                groups.computeIfAbsent(
                                List.of(service.getId(), revision.getSpecVersion()),
                                key -> new Group(service, revision.getSpec(), new ArrayList<>()))
                        .tasks()
                        .add(task);
            });
        }
        return groups.values().stream()
                .sorted(Comparator.comparing(group -> Names.of(group.service())))
                .toList();
    }

    boolean needsPreparation(Group group) {
        return !group.tasks().isEmpty();
    }

    /** Returns the nodes that need the image and the sources. */
    abstract List<Node> destinations(Group group, ReplacementNodes nodes);

    /** Returns the destinations that can take the replacement of one task. */
    List<Node> destinationsOf(Task task, ServiceSpec spec, List<Node> all, ReplacementNodes nodes) {
        return nodes.requiredNode(task, spec)
                .map(required -> all.stream().filter(required::equals).toList())
                .orElse(all);
    }

    /** Returns whether the task keeps running if no destination has its sources. */
    boolean requiresSources(Task task) {
        return true;
    }

    abstract Verdict checkDependencies(Group group, Instant now);

    /** @param sourceNodeId the node that the tasks leave; empty to require all conditions */
    final Verdict checkStartConditions(Service service, String sourceNodeId, Instant now) {
        StartConditions conditions = new StartConditions(view);
        return conditions
                .startObstacle(service, sourceNodeId, now)
                .map(reason -> Verdict.blocked(Cause.DEPENDENCY, reason))
                .or(() -> conditions
                        .unmetCondition(service, sourceNodeId, now)
                        .map(reason -> Verdict.waiting(Cause.DEPENDENCY, reason)))
                .orElse(Verdict.ready(List.of()));
    }

    abstract Verdict checkNodes(ReplacementNodes nodes);

    final Verdict allReady() {
        return Verdict.ready(
                groups.stream().flatMap(group -> group.tasks().stream()).toList());
    }
}
