package org.skep.alerts.condition;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.SwarmView;

/** Finds the stacks whose latest release was rolled back automatically. */
public final class ReleaseConditions {
    private ReleaseConditions() {}

    /** A release that Skep has rolled back stays a problem until the next deploy. */
    static void check(SwarmView view, ConditionList conditions) {
        Set<String> stacks = new HashSet<>();
        view.releases().stream()
                .filter(release -> !release.rollback() || !release.user().isEmpty())
                .filter(release -> stacks.add(release.stack()) && release.result() == ReleaseInfo.Result.ROLLED_BACK)
                .forEach(release -> conditions.add(new Condition(
                        "release-rolled-back",
                        release.stack(),
                        Optional.of(release.stack()),
                        Severity.WARNING,
                        describe(release) + " was rolled back: " + release.reason(),
                        Duration.ZERO)));
    }

    /** Returns a phrase such as {@code Release 4 of stack shop (commit 1a2b3c4, by ci)}. */
    public static String describe(ReleaseInfo release) {
        String commit = release.commit().isEmpty()
                ? ""
                : "commit "
                        + release.commit()
                                .substring(0, Math.min(7, release.commit().length())) + ", ";
        return "Release " + release.number() + " of stack " + release.stack() + " (" + commit + "by " + release.user()
                + ")";
    }
}
