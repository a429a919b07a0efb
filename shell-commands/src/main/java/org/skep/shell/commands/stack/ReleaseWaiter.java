package org.skep.shell.commands.stack;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.command.support.progress.FailureReport;
import org.skep.command.support.progress.StackConvergence;
import org.skep.command.support.progress.WaitLoop;
import org.skep.command.support.stack.StackChanges;
import org.skep.control.Control;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.stack.StackChange;
import org.skep.rules.CheckedUpdates;

/**
 * Waits for the release that a deploy or a rollback has begun. The state of the services does not show whether the
 * release succeeded if the stack may be rolled back meanwhile, so the leader's result decides then.
 */
record ReleaseWaiter(Control control, InstantSource clock, Session session, String stack) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** A release stays in progress if a service fails for a reason that the release has not caused. */
    private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(20);

    /** @throws SkepException {@code ROLLED_BACK} or {@code NOT_CONVERGED} */
    void await(List<StackChange> changes, boolean rollbackOnFailure, boolean quiet) throws InterruptedException {
        boolean checked = changes.stream().anyMatch(change -> CheckedUpdates.isRequested(change.getAfter()));
        if (!rollbackOnFailure && !checked) {
            awaitServices(changes, quiet, abortHint());
            return;
        }
        // The rollback may have begun already.
        long number = control.stacks().history(stack).stream()
                .filter(revision -> revision.getRollbackTo() == 0 || !StackChanges.hasChanges(changes))
                .mapToLong(StackRevision::getNumber)
                .findFirst()
                .orElse(0);
        Optional<SkepException> failure = Optional.empty();
        Set<String> printedTaskIds = new HashSet<>();
        try {
            new StackConvergence(control, clock, session)
                    .await(stack, StackConvergence.goals(changes), quiet, printedTaskIds::add);
        } catch (SkepException e) {
            // A rollback removes the services that the release has added.
            if (!e.code().equals("NOT_CONVERGED") && !e.code().equals(ErrorCodes.NOT_FOUND)) {
                throw e;
            }
            failure = Optional.of(e);
        }
        boolean mayAwaitPromotion = failure.isEmpty();
        Instant deadline = clock.instant().plus(RESULT_TIMEOUT);
        StackRelease release = awaitResult(
                number,
                () -> mayAwaitPromotion
                        ? hasCanariesToPromote()
                        : clock.instant().isAfter(deadline));
        switch (release.getResult()) {
            case ROLLED_BACK -> throw rolledBack(number, release, printedTaskIds);
            case FAILED -> throw failure.orElseGet(() -> notConverged(release.getReason()));
            case ABORTED, SUPERSEDED -> throw notConverged("another deploy or a rollback replaced revision " + number);
            default -> {
                if (failure.isPresent()) {
                    reportIfInProgress(release, abortHint());
                    throw failure.get();
                }
            }
        }
    }

    /** @throws SkepException {@code NOT_CONVERGED} */
    void awaitRollback(List<StackChange> changes, boolean quiet) throws InterruptedException {
        awaitServices(changes, quiet, "Do not repeat the rollback; see \"stack history " + stack + "\".");
    }

    private void awaitServices(List<StackChange> changes, boolean quiet, String hint) throws InterruptedException {
        try {
            new StackConvergence(control, clock, session).await(stack, StackConvergence.goals(changes), quiet);
        } catch (SkepException e) {
            // A stack that another client has deployed gets a history with its first change.
            if (e.code().equals("NOT_CONVERGED") && StackChanges.hasChanges(changes)) {
                long newest = control.stacks().history(stack).stream()
                        .mapToLong(StackRevision::getNumber)
                        .max()
                        .orElse(0);
                Instant deadline = clock.instant().plus(RESULT_TIMEOUT);
                reportIfInProgress(awaitResult(newest, () -> clock.instant().isAfter(deadline)), hint);
            }
            throw e;
        }
    }

    private void reportIfInProgress(StackRelease release, String hint) {
        if (release.getResult() == StackRelease.Result.IN_PROGRESS) {
            session.err().println("The release continues. " + hint);
        }
    }

    private String abortHint() {
        return "To abort it, use \"stack rollback " + stack + "\".";
    }

    private boolean hasCanariesToPromote() {
        return control.services().ofStack(stack).stream().anyMatch(CheckedUpdates::awaitsPromotion);
    }

    private StackRelease awaitResult(long number, BooleanSupplier givesUp) throws InterruptedException {
        return WaitLoop.every(
                        POLL_INTERVAL,
                        () -> control.stacks().history(stack).stream()
                                .filter(revision -> revision.getNumber() == number)
                                .map(StackRevision::getRelease)
                                .findFirst()
                                .orElse(StackRelease.getDefaultInstance()))
                .detachedMessage(
                        "Operation continuing in background.\nUse `stack history " + stack + "` to check progress.")
                .until(release -> release.getResult() != StackRelease.Result.IN_PROGRESS || givesUp.getAsBoolean());
    }

    /** Waits for the rollback, which is the next revision. */
    private SkepException rolledBack(long number, StackRelease failed, Set<String> printedTaskIds)
            throws InterruptedException {
        // The leader may have begun the rollback before this command has seen the failure.
        for (String taskId : failed.getFailedTaskIdsList()) {
            if (!printedTaskIds.contains(taskId)) {
                new FailureReport(control, session).lastLogLines(taskId).forEach(session.err()::println);
            }
        }
        session.err().println("Rolling back stack " + stack);
        StackRelease rollback = awaitResult(number + 1, () -> false);
        String result = rollback.getResult() == StackRelease.Result.FAILED
                ? "; the previous revision fails too: " + rollback.getReason()
                : "";
        return SkepException.state(
                "ROLLED_BACK",
                "stack " + stack + " was rolled back: " + failed.getReason() + result,
                "see \"stack history " + stack + "\"");
    }

    private SkepException notConverged(String reason) {
        return SkepException.state(
                "NOT_CONVERGED",
                "stack " + stack + " did not converge: " + reason,
                "see \"stack history " + stack + "\"");
    }
}
