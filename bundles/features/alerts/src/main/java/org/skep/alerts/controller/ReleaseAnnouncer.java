package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.alerts.condition.ReleaseConditions;
import org.skep.alerts.state.Notifier;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.WorkQueue;

/** Queues one message for each successful release, for the notifiers that were created with {@code --releases}. */
final class ReleaseAnnouncer {
    private WorkQueue stacks = new WorkQueue(SwarmChanges::stackNames);

    /** The stack filter of each notifier that has received the releases of the stacks that are not pending. */
    private Map<String, Optional<String>> served = Map.of();

    void announce(Swarm swarm, Instant now) throws InterruptedException {
        SwarmView view = swarm.localView();
        Map<String, Optional<String>> current =
                subscribers(view).stream().collect(Collectors.toMap(Notifier::name, Notifier::stack));
        if (!current.equals(served)) {
            stacks = new WorkQueue(SwarmChanges::stackNames);
            served = current;
        }
        if (current.isEmpty()) {
            return;
        }
        List<String> changed = stacks.pending(view, now);
        List<ReleaseInfo> releases = changed.stream()
                .flatMap(stack -> view.releases(stack).stream())
                .filter(release -> release.result() == ReleaseInfo.Result.SUCCEEDED && !release.rollback())
                .sorted(Comparator.comparing(ReleaseAnnouncer::finishedAt))
                .toList();
        if (releases.isEmpty() || swarm.compute(tx -> queue(tx, releases, now))) {
            changed.forEach(stack -> stacks.done(stack, Optional.empty()));
        }
    }

    private static List<Notifier> subscribers(SwarmView view) {
        return Notifier.all(view).stream()
                .filter(notifier ->
                        notifier.enabled() && notifier.releasesSince().isPresent())
                .toList();
    }

    /** Returns false if an outbox has no room for a message. */
    private boolean queue(SwarmTransaction tx, List<ReleaseInfo> releases, Instant now) {
        Outbox outbox = new Outbox(tx, now);
        boolean complete = true;
        for (Notifier notifier : subscribers(tx)) {
            for (ReleaseInfo release : releases) {
                boolean due = notifier.stack().equals(served.get(notifier.name()))
                        && finishedAt(release).isAfter(notifier.releasesSince().orElseThrow())
                        && notifier.stack().map(release.stack()::equals).orElse(true);
                if (due && outbox.hasRoom(notifier)) {
                    outbox.add(notifier, finishedAt(release), /* resolved= */ false, toCondition(release));
                    tx.put(Notifier.TYPE, notifier.name(), notifier.announcedUntil(finishedAt(release)));
                } else if (due) {
                    complete = false;
                }
            }
        }
        return complete;
    }

    private static Instant finishedAt(ReleaseInfo release) {
        return release.finishedAt().orElseThrow();
    }

    private static Condition toCondition(ReleaseInfo release) {
        return new Condition(
                "release-succeeded",
                release.stack(),
                Optional.of(release.stack()),
                Severity.INFO,
                ReleaseConditions.describe(release) + " succeeded",
                Duration.ZERO);
    }
}
