package org.skep.alerts.monitor;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.alerts.condition.NodeConditions;
import org.skep.alerts.condition.SwarmConditions;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.text.FailureText;

/** Reports the conditions that hold now, also before their alerts fire and while the alerts are silenced. */
@Component
public final class AlertCheck implements SwarmCheck {

    /** Other checks measure these problems directly, and know their remedies. */
    private static final Set<String> CHECKED_ELSEWHERE = Set.of(
            NodeConditions.NODE_DOWN,
            "service-stuck",
            "node-unhealthy",
            "disk-nearly-full",
            "no-manager-may-fail",
            "file-backup-failed",
            "plugin-failed",
            "root-ca-expiring");

    private static final Set<String> EXPLAIN_STUCK_SERVICE = Set.of("update-paused", "crash-loop", "job-failed");

    /** This reason has the remedy. Other reasons can quote a specification, which must stay out of bug reports. */
    private static final Pattern LOST_DATA =
            Pattern.compile("the data of .* is on node \\S+, which (is down|was removed);");

    private final Swarm swarm;

    @Activate
    public AlertCheck(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "alerts";
    }

    @Override
    public List<Finding> run() {
        SwarmView view = swarm.localView();
        // The stored alerts can be a minute old. The sources of other bundles expect the leader.
        ConditionSource builtIn = new SwarmConditions(swarm);
        Stream<Condition> stored = Alert.all(view).stream()
                .filter(alert -> alert.clearedAt().isEmpty() && !alert.source().equals(builtIn.name()))
                .map(Alert::condition);
        List<Condition> conditions = Stream.concat(builtIn.conditions().stream(), stored)
                .filter(condition ->
                        condition.severity() != Severity.INFO && !CHECKED_ELSEWHERE.contains(condition.type()))
                .toList();
        Set<String> explained = conditions.stream()
                .filter(condition -> EXPLAIN_STUCK_SERVICE.contains(condition.type()))
                .map(Condition::subject)
                .collect(Collectors.toSet());
        return Stream.concat(
                        view.services().stream()
                                .filter(service -> service.phase() == ServiceInfo.Phase.STUCK
                                        && !explained.contains(service.name()))
                                .map(service -> stuck(service, view)),
                        conditions.stream().map(condition -> finding(condition, view)))
                .toList();
    }

    private static Finding stuck(ServiceInfo service, SwarmView view) {
        String explain = "service explain " + service.name();
        Optional<String> reason = view.tasks(service.id()).stream()
                .filter(task ->
                        task.state() == TaskInfo.State.PENDING && task.nodeId().isEmpty() && !task.stopping())
                .map(TaskInfo::error)
                .filter(error -> !error.isEmpty())
                .findFirst();
        return Finding.error(
                        "Service " + service.name() + " is stuck: " + FailureText.describe(service.reason(), explain),
                        "The service has fewer running tasks than it requires.",
                        reason.map(text -> "A task waits: "
                                        + (LOST_DATA.matcher(text).find()
                                                ? text + "; see \"" + explain + "\""
                                                : FailureText.describe(text, explain))
                                        + ".")
                                .orElse("See \"" + explain + "\"."))
                .errorOnlyIf(!service.definition().job());
    }

    private static Finding finding(Condition condition, SwarmView view) {
        String type = condition.type();
        String subject = condition.subject();
        boolean ofNode = Set.of("drain-blocked", "routes-not-served", "file-backup-failed")
                .contains(type);
        String command = ofNode
                ? "node logs " + subject
                : switch (type.substring(0, Math.max(0, type.indexOf('-')))) {
                    case "certificate" -> "certificate ls";
                    case "route" -> "route ls";
                    case "notifier" -> "notifier ls";
                    case "volume" -> "volume data";
                    case "backup", "swarm", "restore" -> "backup-target ls";
                    case "git", "release" -> "stack history " + subject;
                    case "reboot" -> "node reboot";
                    default -> view.service(subject).isPresent() ? "service explain " + subject : "alert ls";
                };
        return new Finding(
                condition.severity() == Severity.CRITICAL,
                Optional.of(subject).filter(name -> ofNode),
                condition.summary(),
                "The condition raises the alert " + type + ".",
                "See \"" + command + "\".");
    }
}
