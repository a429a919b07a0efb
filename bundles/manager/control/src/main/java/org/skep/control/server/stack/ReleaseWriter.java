package org.skep.control.server.stack;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.skep.control.server.FeatureLevelCheck;
import org.skep.control.status.ServiceState;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.CheckedUpdates;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Releases;
import org.skep.protocol.Service;
import org.skep.protocol.Times;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.protocol.revision.StackRelease.Result;
import org.skep.protocol.stack.StackChange;
import org.skep.store.Revisions;
import org.skep.store.Transaction;

/** Records the beginning and the end of a stack's releases, within one transaction. */
record ReleaseWriter(String stack, Transaction tx, Instant now) {

    /** Returns the revision that a rollback restores by default. */
    static Optional<Revision> previous(List<Revision> newestFirst) {
        return newestFirst.stream()
                .skip(1)
                .filter(revision -> Releases.isRollbackTarget(revision.getRelease()))
                .findFirst();
    }

    /** Call this before the services change. */
    boolean hasCanaries() {
        return new StackMembers(stack, tx).services().stream().anyMatch(CheckedUpdates::isUnpromoted);
    }

    /**
     * Adds a revision with a release in progress, and ends the release before it.
     *
     * @param hadCanaries the result of {@link #hasCanaries} before the change
     */
    void begin(Revision.Builder revision, String commit, List<StackChange> changes, boolean hadCanaries) {
        Set<String> changed = new TreeSet<>();
        changes.stream().filter(StackChange::hasAfter).map(StackChange::getName).forEach(changed::add);
        Optional<Revision> last = newest();
        Result result = last.map(found -> found.getRelease().getResult()).orElse(Result.UNKNOWN);
        if (result == Result.IN_PROGRESS) {
            // The updates of the unfinished release continue, and now decide the result of the new release.
            changed.addAll(last.get().getRelease().getChangedServicesList());
            boolean onTrial = hadCanaries || last.get().getStack().getRollbackOnFailure();
            end(last.get(), onTrial ? Result.ABORTED : Result.SUPERSEDED, "");
        } else if (result == Result.FAILED && hadCanaries) {
            end(last.get(), Result.ABORTED, last.get().getRelease().getReason());
        }
        // A change such as scaling keeps the status of an earlier rollback, which must not fail this release.
        changed.removeIf(name ->
                tx.services().named(name).filter(ReleaseWriter::isRolledBack).isPresent());
        // An older leader would never record the result.
        if (new FeatureLevelCheck(tx).supports(FeatureLevel.RELEASES)) {
            revision.setRelease(StackRelease.newBuilder()
                    .setResult(Result.IN_PROGRESS)
                    .setCommit(commit)
                    .addAllChangedServices(changed));
        }
        Revisions.record(tx, stack, revision);
    }

    private static boolean isRolledBack(Service service) {
        return ServiceState.isRollback(service.getUpdateStatus().getState());
    }

    /** Whether the newest revision is being rolled back. The rollback needs a revision even if nothing changes. */
    boolean isRollingBack() {
        return newest().filter(last -> last.getRelease().getResult() == Result.ROLLED_BACK)
                .isPresent();
    }

    /** A deploy without changes tries a failed release again, for example its pre-start steps. */
    void retry(boolean rollbackOnFailure) {
        newest().filter(last -> last.getRelease().getResult() == Result.FAILED).ifPresent(last -> {
            Revision.Builder retried = stored(last);
            retried.getStackBuilder().setRollbackOnFailure(rollbackOnFailure);
            retried.getReleaseBuilder()
                    .setResult(Result.IN_PROGRESS)
                    .clearFinishedAt()
                    .clearReason();
            tx.update(retried.build());
        });
    }

    void end(Revision revision, Result result, String reason) {
        Revision.Builder ended = stored(revision);
        ended.getReleaseBuilder()
                .setResult(result)
                .setFinishedAt(Times.timestamp(now))
                .setReason(reason);
        if (result != Result.FAILED) {
            ended.getReleaseBuilder().clearChangedServices();
        }
        tx.update(ended.build());
    }

    /** Fails unless the revision is still the newest, and its release is in progress. */
    void requireInProgress(Revision revision) {
        if (newest().filter(last -> last.getNumber() == revision.getNumber()
                        && last.getRelease().getResult() == Result.IN_PROGRESS)
                .isEmpty()) {
            throw ControlErrors.outOfSequence("stack", stack);
        }
    }

    private Optional<Revision> newest() {
        return Revisions.of(tx, Revisions.ofStack(stack)).stream().findFirst();
    }

    private Revision.Builder stored(Revision revision) {
        return tx.revisions().get(revision.getId()).orElseThrow().toBuilder();
    }
}
