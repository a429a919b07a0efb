package org.skep.alerts.monitor;

import java.util.List;
import java.util.Optional;
import java.util.Set;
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
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;

/** Reports the conditions that hold now, also before their alerts fire and while the alerts are silenced. */
@Component
public final class AlertCheck implements SwarmCheck {

    /** Other checks measure these problems directly, and know their remedies. */
    private static final Set<String> CHECKED_ELSEWHERE = Set.of(
            NodeConditions.NODE_DOWN,
            "node-unhealthy",
            "disk-nearly-full",
            "no-manager-may-fail",
            "plugin-failed",
            "root-ca-expiring");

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
        return Stream.concat(builtIn.conditions().stream(), stored)
                .filter(condition ->
                        condition.severity() != Severity.INFO && !CHECKED_ELSEWHERE.contains(condition.type()))
                .map(condition -> finding(condition, view))
                .toList();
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
