package org.skep.git;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.alert.Condition;
import org.skep.api.alert.ConditionSource;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.Swarm;
import org.skep.api.text.FailureText;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Suspension;

/** Reports stacks that do not match their repositories. The alerts plug-in itself reports automatic rollbacks. */
@Component
public final class GitConditions implements ConditionSource {

    /** A short outage of the Git server is not worth an alert. */
    private static final Duration CHECK_DELAY = Duration.ofMinutes(5);

    /** Users change services by hand during incidents. */
    private static final Duration DRIFT_DELAY = Duration.ofHours(1);

    private final Swarm swarm;

    @Activate
    public GitConditions(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public String name() {
        return "git";
    }

    @Override
    public List<Condition> conditions() {
        return GitStack.all(swarm.localView()).stream()
                .flatMap(stack -> condition(stack).stream())
                .toList();
    }

    private static Optional<Condition> condition(GitStack stack) {
        Optional<Suspension> suspension = stack.get(SyncState.SUSPENSION);
        if (suspension.isPresent()) {
            return of(
                    stack,
                    "git-suspended",
                    "is suspended, because " + suspension.get().reason(),
                    DRIFT_DELAY);
        }
        // The failed commit comes first, so that an outage of the server does not resolve and repeat its alert.
        Optional<Attempt> failed = stack.attemptIn(Attempt.State.FAILED);
        if (failed.isPresent()) {
            return of(
                    stack,
                    "git-deploy-failed",
                    "was not updated: " + FailureText.describe(failed.get().error(), "stack ls --no-trunc"),
                    Duration.ZERO);
        }
        if (!stack.checkError().isEmpty()) {
            return of(stack, "git-check-failed", "receives no commits: " + stack.checkError(), CHECK_DELAY);
        }
        return stack.has(SyncState.DRIFT)
                ? of(stack, "git-drift", "differs from its repository; see \"stack ls --no-trunc\"", DRIFT_DELAY)
                : Optional.empty();
    }

    private static Optional<Condition> of(GitStack stack, String type, String problem, Duration delay) {
        String summary = "Stack " + stack.name() + " " + problem + " (deployed " + commit(stack.deployedCommit())
                + ", newest " + commit(stack.newestCommit())
                + ")";
        return Optional.of(
                new Condition(type, stack.name(), Optional.of(stack.name()), Severity.WARNING, summary, delay));
    }

    private static String commit(String id) {
        return id.isEmpty() ? "none" : GitStack.shorten(id);
    }
}
