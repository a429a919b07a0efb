package org.skep.alerts.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.skep.alerts.condition.ReleaseConditions;
import org.skep.alerts.state.Notifier;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.SwarmTransaction;

/** Queues one message for each successful release, for the notifiers that were created with {@code --releases}. */
final class ReleaseAnnouncer {
    private ReleaseAnnouncer() {}

    static void announce(SwarmTransaction tx, Instant now) {
        List<Notifier> notifiers = Notifier.all(tx).stream()
                .filter(notifier ->
                        notifier.enabled() && notifier.releasesSince().isPresent())
                .toList();
        if (notifiers.isEmpty()) {
            return;
        }
        List<ReleaseInfo> releases = tx.releases().stream()
                .filter(release -> release.result() == ReleaseInfo.Result.SUCCEEDED && !release.rollback())
                .sorted(Comparator.comparing(ReleaseAnnouncer::finishedAt))
                .toList();
        Outbox outbox = new Outbox(tx, now);
        for (Notifier notifier : notifiers) {
            for (ReleaseInfo release : releases) {
                boolean due =
                        finishedAt(release).isAfter(notifier.releasesSince().orElseThrow())
                                && notifier.stack().map(release.stack()::equals).orElse(true);
                if (due && outbox.hasRoom(notifier)) {
                    outbox.add(notifier, finishedAt(release), /* resolved= */ false, toCondition(release));
                    tx.put(Notifier.TYPE, notifier.name(), notifier.announcedUntil(finishedAt(release)));
                }
            }
        }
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
