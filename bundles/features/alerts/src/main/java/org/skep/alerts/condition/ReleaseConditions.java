package org.skep.alerts.condition;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.text.FailureText;

/** Finds the stacks whose latest release was rolled back automatically. */
public final class ReleaseConditions {
    private ReleaseConditions() {}

    /** A release that Skep has rolled back stays a problem until the next deploy. */
    static Optional<Condition> check(List<ReleaseInfo> newestFirst) {
        return newestFirst.stream()
                .filter(release -> !release.rollback() || !release.user().isEmpty())
                .findFirst()
                .filter(release -> release.result() == ReleaseInfo.Result.ROLLED_BACK)
                .map(release -> new Condition(
                        "release-rolled-back",
                        release.stack(),
                        Optional.of(release.stack()),
                        Severity.WARNING,
                        describe(release) + " was rolled back: " + failedService(release)
                                + FailureText.describe(release.reason(), "stack history --no-trunc " + release.stack()),
                        Duration.ZERO));
    }

    /** A reason starts with the name of the service that has failed, if there is such a service. */
    private static String failedService(ReleaseInfo release) {
        String start = release.reason().split(": ", 2)[0];
        return start.matches(Pattern.quote(release.stack()) + "_[\\w.-]+") ? start + ": " : "";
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
