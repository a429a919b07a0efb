package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.alerts.AlertSettings;
import org.skep.alerts.condition.NodeConditions;
import org.skep.alerts.condition.NotifierConditions;
import org.skep.alerts.state.Alert;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.state.Silence;
import org.skep.alerts.text.Texts;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.SwarmTransaction;

/**
 * Applies an observation to the stored alerts, in one transaction. An alert and its messages change together, so a
 * leader change neither loses a message nor queues a message twice.
 */
final class AlertUpdater {

    /** With the limits on queues and notifiers, this limit keeps the plug-in within its quota of resources. */
    static final int MAX_ALERTS = 300;

    private static final int MAX_WRITES = 100;

    /** A summary may change with each poll, and each stored change is a Raft write. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final SwarmTransaction tx;
    private final Instant now;
    private final List<Notifier> notifiers;
    private final List<Silence> silences;
    private final Duration resolveDelay;
    private final Outbox outbox;
    private int writes;

    AlertUpdater(SwarmTransaction tx, Instant now) {
        this.tx = tx;
        this.now = now;
        notifiers = Notifier.all(tx).stream().filter(Notifier::enabled).toList();
        silences = Silence.active(tx, now);
        resolveDelay = AlertSettings.resolveDelay(tx);
        outbox = new Outbox(tx, now);
    }

    /** @return false if the transaction is full, so that another transaction must continue */
    boolean apply(Observation observation) {
        Map<String, Observation.Report> newReports = new LinkedHashMap<>(observation.reports());
        List<Alert> alerts = Alert.all(tx);
        if (!alerts.isEmpty() || !notifiers.isEmpty() || !silences.isEmpty()) {
            // A restore would otherwise send old messages again, and bring back ended alerts and removed silences.
            RestoreOptOut.store(tx);
        }
        for (Alert alert : alerts) {
            Observation.Report report = newReports.remove(alert.name());
            if (report != null) {
                hold(alert, report);
            } else if (!observation.unavailableSources().contains(alert.source())) {
                clear(alert);
            }
            if (writes >= MAX_WRITES) {
                return false;
            }
        }
        List<Observation.Report> admitted = newReports.values().stream()
                .sorted(Comparator.comparing(report -> report.condition().severity() != Severity.CRITICAL))
                .limit(Math.max(0, MAX_ALERTS - alerts.size()))
                .toList();
        for (Observation.Report report : admitted) {
            Alert alert = new Alert(report.source(), report.condition(), now, now, false, Optional.empty(), List.of());
            store(alert);
            hold(alert, report);
            if (writes >= MAX_WRITES) {
                return false;
            }
        }
        removeExpiredSilences();
        return true;
    }

    private void hold(Alert alert, Observation.Report report) {
        Condition current = report.condition();
        boolean firing = alert.firing() || Duration.between(alert.since(), now).compareTo(current.delay()) >= 0;
        if (firing && !alert.firing()) {
            emitEvent("firing", current);
        }
        boolean send = firing && silences.stream().noneMatch(silence -> silence.matches(alert.name()));
        List<String> notified = new ArrayList<>();
        for (Notifier notifier : notifiers) {
            if (alert.notified().contains(notifier.id())) {
                notified.add(notifier.id());
            } else if (send && accepts(notifier, current)) {
                enqueue(notifier, alert.since(), /* resolved= */ false, current);
                notified.add(notifier.id());
            }
        }
        boolean stale = Duration.between(alert.updatedAt(), now).abs().compareTo(REFRESH_INTERVAL) >= 0;
        Condition condition = stale || firing != alert.firing() ? current : alert.condition();
        Instant updatedAt = condition.equals(alert.condition()) ? alert.updatedAt() : now;
        Alert updated =
                new Alert(report.source(), condition, alert.since(), updatedAt, firing, Optional.empty(), notified);
        if (!updated.equals(alert)) {
            store(updated);
        }
    }

    /** A down node replaces the alerts of its services, so notifiers of a stack also receive that alert. */
    private boolean accepts(Notifier notifier, Condition condition) {
        // A failing message about the notifier's own failure would keep that alert firing.
        if (NotifierConditions.isAbout(condition, notifier)) {
            return false;
        }
        boolean matches = notifier.stack().isEmpty()
                || notifier.stack().equals(condition.stack())
                || condition.type().equals(NodeConditions.NODE_DOWN);
        return matches && outbox.hasRoom(notifier);
    }

    /** The resolve delay also applies to pending alerts, so that a condition with short gaps still fires. */
    private void clear(Alert alert) {
        Instant clearedAt = alert.clearedAt().orElse(now);
        if (Duration.between(clearedAt, now).abs().compareTo(resolveDelay) < 0) {
            if (alert.clearedAt().isEmpty()) {
                store(alert.cleared(now));
            }
            return;
        }
        tx.delete(Alert.TYPE, alert.name());
        writes++;
        if (alert.firing()) {
            emitEvent("resolved", alert.condition());
        }
        for (Notifier notifier : notifiers) {
            if (alert.notified().contains(notifier.id())) {
                enqueue(notifier, clearedAt, /* resolved= */ true, alert.condition());
            }
        }
    }

    private void store(Alert alert) {
        tx.put(Alert.TYPE, alert.name(), alert);
        writes++;
    }

    private void enqueue(Notifier notifier, Instant time, boolean resolved, Condition condition) {
        outbox.add(notifier, time, resolved, condition);
        writes++;
    }

    private void emitEvent(String action, Condition condition) {
        tx.event(action, Alert.nameOf(condition), Map.of("severity", Texts.severity(condition)));
        writes++;
    }

    private void removeExpiredSilences() {
        for (Resource<Silence> silence : tx.resources(Silence.TYPE)) {
            if (!now.isBefore(silence.value().until())) {
                tx.delete(Silence.TYPE, silence.name());
            }
        }
    }
}
