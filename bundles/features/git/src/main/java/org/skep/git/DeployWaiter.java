package org.skep.git;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.StillRunning;
import org.skep.api.command.TimeoutOption;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.UpdateInfo;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Log;
import org.skep.git.SyncState.Suspension;

/** Shows the progress of a requested deploy until its release has ended. */
record DeployWaiter(Swarm swarm, Session session, boolean quiet) {

    private static final Duration NOTICE_DELAY = Duration.ofSeconds(45);

    /** The log and the suspension are those from before the request. */
    Outcome await(String name, Optional<Log> before, Optional<Suspension> suspension, TimeoutOption timeout)
            throws InterruptedException {
        return timeout.call("stack " + name, "stack ls", () -> follow(name, before, suspension));
    }

    private Outcome follow(String name, Optional<Log> before, Optional<Suspension> suspension)
            throws InterruptedException {
        try (StateFollower follower = new StateFollower(swarm)) {
            before.ifPresent(follower::skip);
            Instant noticeTime = swarm.now().plus(NOTICE_DELAY);
            Set<String> shown = new HashSet<>();
            boolean applied = false;
            while (true) {
                GitStack stack = GitStack.require(follower.next(), name);
                if (!quiet) {
                    stack.get(SyncState.LOG).ifPresent(log -> follower.print(log, session.out()));
                }
                Optional<Suspension> current = stack.get(SyncState.SUSPENSION);
                if (current.isPresent() && !current.equals(suspension)) {
                    throw failed(
                            stack,
                            "the stack was suspended, because " + current.get().reason());
                }
                if (!applied && !stack.has(SyncState.DEPLOY_REQUEST)) {
                    // A later check can fail too, but does not affect the release.
                    if (!stack.checkError().isEmpty()) {
                        throw failed(stack, stack.checkError());
                    }
                    applied = true;
                }
                if (applied && hasEnded(stack)) {
                    return Outcome.text("Stack " + name + " runs commit " + GitStack.shorten(stack.deployedCommit()));
                }
                if (applied && needsPromotion(stack)) {
                    return Outcome.text("The canaries are running. Use \"stack promote " + name
                            + "\" or \"stack rollback " + name + "\".");
                }
                if (stack.get(SyncState.LOG).equals(before) && swarm.now().isAfter(noticeTime)) {
                    show(shown, "Waiting for the leader to start the deploy; see \"plugin ps git\"");
                }
                stack.attemptIn(Attempt.State.DEPLOYING).ifPresent(attempt -> showServices(stack, shown));
            }
        } catch (InterruptedException e) {
            throw new StillRunning("Operation continuing in background.\nUse `stack ls` to check progress.");
        }
    }

    private static boolean hasEnded(GitStack stack) {
        String error = stack.get(SyncState.ATTEMPT).map(Attempt::error).orElse("");
        if (!error.isEmpty()) {
            throw failed(stack, error);
        }
        if (stack.attemptIn(Attempt.State.ROLLED_BACK).isPresent()) {
            throw failed(stack, "a user has rolled the commit back");
        }
        return stack.attemptIn(Attempt.State.DEPLOYED).isPresent();
    }

    /** Whether the release continues only after a user has promoted canaries. */
    private static boolean needsPromotion(GitStack stack) {
        return stack.services().stream()
                .flatMap(service -> service.checkedUpdate().stream())
                .anyMatch(update -> update.stage() == UpdateInfo.Stage.CANARIES_RUNNING
                        && !update.promoted()
                        && !update.failed()
                        && update.pendingChecks().isEmpty());
    }

    private void showServices(GitStack stack, Set<String> shown) {
        for (ServiceInfo service : stack.services()) {
            String text =
                    service.updateState() == ServiceInfo.UpdateState.NONE ? service.reason() : service.updateMessage();
            // A completed rollback may belong to an earlier commit. The result of this commit has its own cause.
            if (!text.isEmpty() && service.updateState() != ServiceInfo.UpdateState.ROLLED_BACK) {
                show(shown, service.name() + ": " + text);
            }
        }
    }

    private void show(Set<String> shown, String line) {
        if (!quiet && shown.add(line)) {
            session.err().println(line);
            session.err().flush();
        }
    }

    private static SkepException failed(GitStack stack, String cause) {
        return SkepException.state(
                "DEPLOY_FAILED",
                "cannot deploy stack " + stack.name() + ": " + cause,
                stack.has(SyncState.SUSPENSION)
                        ? "see \"stack resume\""
                        : "the polling continues; push a fix, or retry with \"stack sync " + stack.name() + "\"");
    }
}
