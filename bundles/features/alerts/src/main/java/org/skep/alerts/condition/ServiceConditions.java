package org.skep.alerts.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.RunInfo;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.text.FailureText;

/** Finds the conditions of services and jobs in one view. */
final class ServiceConditions {

    private static final Duration DELAY = Duration.ofMinutes(1);

    /** Longer than the delay of a down node, so that the cause is reported first. */
    private static final Duration STUCK_DELAY = Duration.ofMinutes(2);

    /** A task that has run this long has ended its crash loop. Shorter than the delay, so a recovery sends nothing. */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(30);

    private final SwarmView view;
    private final Instant now;
    private final Set<String> lostNodeIds;
    private final ConditionList conditions;
    private final Map<String, List<String>> stuckServicesByNodeId = new HashMap<>();

    ServiceConditions(SwarmView view, Instant now, Set<String> lostNodeIds, ConditionList conditions) {
        this.view = view;
        this.now = now;
        this.lostNodeIds = lostNodeIds;
        this.conditions = conditions;
    }

    /** Returns the names of the checked services that are stuck and have lost a task with the node. */
    List<String> stuckBecauseOf(String nodeId) {
        return stuckServicesByNodeId.getOrDefault(nodeId, List.of());
    }

    /** Returns whether the service has converged without a condition. Only a change can cause a condition then. */
    boolean check(ServiceInfo service) {
        int before = conditions.size();
        List<TaskInfo> tasks = view.tasks(service.id());
        boolean paused = service.updateState() == ServiceInfo.UpdateState.PAUSED;
        if (paused) {
            String summary = "The update of service " + service.name() + " is paused: "
                    + FailureText.describe(service.reason(), "service explain " + service.name());
            conditions.add(condition("update-paused", service, Severity.CRITICAL, summary, Duration.ZERO));
        } else if (service.updateState() == ServiceInfo.UpdateState.ROLLED_BACK) {
            String summary = "The update of service " + service.name() + " failed and was rolled back"
                    + (service.updateFailure().isEmpty()
                            ? ""
                            : ": "
                                    + FailureText.describe(
                                            service.updateFailure(), "service ps --no-trunc " + service.name()));
            conditions.add(condition("update-rolled-back", service, Severity.WARNING, summary, Duration.ZERO));
        }
        boolean crashLooping = !service.definition().job() && tasks.stream().anyMatch(this::isCrashLooping);
        if (crashLooping) {
            String summary = "Tasks of service " + service.name() + " fail repeatedly: "
                    + FailureText.describe(lastError(tasks), "service explain " + service.name());
            conditions.addUnless(paused, condition("crash-loop", service, Severity.CRITICAL, summary, DELAY));
        }
        if (service.definition().onDemand()) {
            checkRuns(service);
        }
        ServiceInfo.Phase phase = service.phase();
        if (phase == ServiceInfo.Phase.STUCK) {
            boolean lostTasks = recordLostTasks(service, tasks);
            conditions.addUnless(paused || crashLooping || lostTasks, stuck(service));
        }
        return phase == ServiceInfo.Phase.CONVERGED && conditions.size() == before;
    }

    private boolean isCrashLooping(TaskInfo task) {
        if (!task.crashLooping() || task.stopping()) {
            return false;
        }
        return switch (task.state()) {
            case PENDING, STARTING, FAILED -> true;
            case RUNNING -> now.isBefore(task.since().plus(STABLE_AFTER));
            case COMPLETE, STOPPED -> false;
        };
    }

    private static String lastError(List<TaskInfo> tasks) {
        return tasks.stream()
                .filter(task -> task.state() == TaskInfo.State.FAILED)
                .filter(task -> !task.error().isEmpty())
                .max(Comparator.comparing(TaskInfo::since))
                .map(TaskInfo::error)
                .orElse("");
    }

    /** A failure holds until a later run succeeds. */
    private void checkRuns(ServiceInfo service) {
        for (RunInfo run : service.runs()) {
            if (run.state() == RunInfo.State.SUCCEEDED) {
                return;
            }
            if (run.state() == RunInfo.State.FAILED) {
                String summary = "Run " + run.number() + " of job " + service.name() + " failed: "
                        + FailureText.describe(run.reason(), "service runs " + service.name());
                conditions.add(condition("job-failed", service, Severity.WARNING, summary, Duration.ZERO));
                return;
            }
        }
    }

    /** A task on a down node keeps the last state that the node reported. */
    private boolean recordLostTasks(ServiceInfo service, List<TaskInfo> tasks) {
        Set<String> nodeIds = tasks.stream()
                .filter(task -> task.state() == TaskInfo.State.STARTING || task.state() == TaskInfo.State.RUNNING)
                .flatMap(task -> task.nodeId().stream())
                .filter(lostNodeIds::contains)
                .collect(Collectors.toSet());
        for (String nodeId : nodeIds) {
            List<String> names = stuckServicesByNodeId.computeIfAbsent(nodeId, id -> new ArrayList<>());
            names.add(service.name());
        }
        return !nodeIds.isEmpty();
    }

    private static Condition stuck(ServiceInfo service) {
        if (service.definition().job() && !service.definition().onDemand()) {
            String summary = "Job " + service.name() + " cannot complete: "
                    + FailureText.describe(service.reason(), "service explain " + service.name());
            return condition("job-failed", service, Severity.WARNING, summary, STUCK_DELAY);
        }
        String summary = "Service " + service.name() + " is stuck: "
                + FailureText.describe(service.reason(), "service explain " + service.name());
        return condition("service-stuck", service, Severity.CRITICAL, summary, STUCK_DELAY);
    }

    private static Condition condition(
            String type, ServiceInfo service, Severity severity, String summary, Duration delay) {
        return new Condition(type, service.name(), service.definition().stack(), severity, summary, delay);
    }
}
