package org.skep.stacks;

import com.google.protobuf.Message;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.control.server.service.RollbackTarget;
import org.skep.protocol.Names;
import org.skep.protocol.ProgramHistory;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Times;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease.Result;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.rules.CheckedUpdates;
import org.skep.rules.JobVersions;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.rules.StartOrder;
import org.skep.stacks.ReleaseTracker.Verdict;
import org.skep.stacks.ReleaseUndo.LaterUpdates;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.Transaction;

/** Records a release of a stack within one transaction. Create the writer before the stack's objects change. */
final class ReleaseWriter {
    private final StackMembers members;
    private final Transaction tx;
    private final Instant now;
    private final Optional<Revision> last;
    private final boolean replacesUnsuccessful;
    private final boolean replacesOverwritten;
    private final List<Service> servicesBefore;
    private final Map<String, Boolean> awaitedJobs;

    /** The revision and the objects that a rollback of the new release restores. */
    private final long servingRevision;

    private final Map<Key, Message> serving;

    /** How to undo the unsuccessful release before the new release. */
    private final Optional<ReleaseUndo.Plan> undo;

    ReleaseWriter(String stack, Transaction tx, Instant now) {
        this.members = new StackMembers(stack, tx);
        this.tx = tx;
        this.now = now;
        Optional<ReleaseHistory> history = ReleaseHistory.find(tx, stack);
        last = history.map(ReleaseHistory::newest);
        servicesBefore = members.services();
        replacesUnsuccessful =
                history.filter(found -> !found.isNewestServing(tx)).isPresent();
        replacesOverwritten = lastResult() != Result.SUCCEEDED
                && last.filter(found -> ReleaseHistory.isOverwritten(found, tx)).isPresent();
        Optional<Revision> earlier = history.filter(found -> replacesUnsuccessful || replacesOverwritten)
                .flatMap(ReleaseHistory::previous);
        Map<Key, Message> existing = StackObjects.serving(members);
        boolean hasServices = existing.keySet().stream().anyMatch(Key::isService);
        servingRevision =
                hasServices ? earlier.or(() -> last).map(Revision::getNumber).orElse(1L) : 0;
        undo = earlier.filter(any -> replacesUnsuccessful && hasServices)
                .map(any -> new ReleaseUndo(tx, history.orElseThrow(), 0).plan(LaterUpdates.KEEP));
        serving = undo.map(plan -> new ServingState(members, plan).objects()).orElse(existing);
        awaitedJobs = JobVersions.awaitedBy(StackObjects.toSpec(serving).getServicesList().stream())
                .collect(Collectors.toMap(
                        job -> job,
                        job -> Objects.equals(serving.get(Key.service(job)), existing.get(Key.service(job)))
                                ? tx.services()
                                        .named(job)
                                        .filter(service -> ProgramHistory.isSkipped(service)
                                                || new StartOrder(tx).hasCompleted(service))
                                        .isPresent()
                                : history.orElseThrow().hadCompleted(job, 0)));
    }

    /** Records a deploy. The same files without a change add no revision, but retry a failed release. */
    void deploy(Revision.Builder revision, List<StackChange> changes) {
        boolean repeated = !changesSpecs(changes) && hasFilesOfLast(revision);
        if (repeated && lastResult() == Result.FAILED && last.orElseThrow().getRollbackTo() == 0) {
            retry(revision, changes);
        } else if (!repeated
                || lastResult() == Result.FAILED
                || changes.stream().anyMatch(StackChange::hasAfter)) {
            begin(revision, changes);
        }
    }

    /** Records a rollback, unless the rollback neither changes the stack nor rejects a release. */
    void rollBack(Revision.Builder revision, List<StackChange> changes) {
        if (replacesUnsuccessful || changes.stream().anyMatch(change -> change.getAction() != Action.NONE)) {
            restore(revision, changes);
        }
    }

    /** Records the return to an earlier state, which rejects an unsuccessful release. */
    void restore(Revision.Builder revision, List<StackChange> changes) {
        revision.setStack(new StackRevisionBuilder(members).afterRollback(revision.getStack()));
        excludeUnsuccessful();
        if (replacesUnsuccessful) {
            changes.stream()
                    .filter(StackChange::hasBefore)
                    .forEach(change -> RollbackTarget.forget(tx, change.getId()));
        }
        begin(revision, changes);
    }

    /** The rollback of a rollback must not return to a part of the unsuccessful release. */
    private void excludeUnsuccessful() {
        undo.ifPresent(plan -> {
            serving.putAll(plan.written());
            serving.keySet().removeAll(plan.removed());
        });
    }

    private static boolean changesSpecs(List<StackChange> changes) {
        return changes.stream()
                .anyMatch(change -> change.hasAfter()
                        ? !change.getAfter().equals(change.getBefore())
                        : change.getAction() != Action.NONE);
    }

    private boolean hasFilesOfLast(Revision.Builder revision) {
        // A stack that has no history, because Docker's client deployed it, gets one with its first change.
        return last.map(found -> files(found.getStack()).equals(files(revision.getStack())))
                .orElse(true);
    }

    /** Omits the counter of forced updates, which a deploy copies from the service. */
    private static Map<Key, Message> files(StackSpec stack) {
        StackSpec.Builder files = stack.toBuilder();
        files.getServicesBuilderList()
                .forEach(service -> service.getTaskBuilder().clearForceUpdate());
        return StackObjects.of(files.build());
    }

    private Result lastResult() {
        return last.map(found -> found.getRelease().getResult()).orElse(Result.UNKNOWN);
    }

    private void retry(Revision.Builder revision, List<StackChange> changes) {
        Revision.Builder retried = stored(tx, last.orElseThrow())
                .setStack(revision.getStack())
                .setBy(revision.getBy())
                .setRelease(revision.getRelease());
        retried.getReleaseBuilder()
                .putAllAwaitedJobs(last.orElseThrow().getRelease().getAwaitedJobsMap());
        ReleaseRecord.Builder record =
                retried.getRecord().toBuilder().clearCaller().clearUserId();
        start(retried, changes, changed -> record);
        if (!last.orElseThrow().hasRecord()) {
            retried.clearRecord();
        }
        tx.update(retried.build());
    }

    private void begin(Revision.Builder revision, List<StackChange> changes) {
        last.ifPresent(replaced -> {
            boolean hadCanaries = servicesBefore.stream().anyMatch(CheckedUpdates::isUnpromoted);
            if (lastResult() == Result.IN_PROGRESS) {
                boolean onTrial = hadCanaries || replaced.getStack().getRollbackOnFailure();
                // A command may return, and the next command begin, before the leader has recorded the success.
                Result result = replacesUnsuccessful
                                || replaced.getRollbackTo() != 0
                                || replacesOverwritten
                                || servingRevision == 0
                        ? Result.SUPERSEDED
                        : Result.SUCCEEDED;
                end(tx, replaced, new Verdict(onTrial ? Result.ABORTED : result, "", List.of()), now);
            } else if (lastResult() == Result.FAILED && hadCanaries) {
                end(
                        tx,
                        replaced,
                        new Verdict(Result.ABORTED, replaced.getRelease().getReason(), List.of()),
                        now);
            }
            tx.update(stored(tx, replaced).clearRecord().build());
        });
        if (last.isEmpty() && servingRevision != 0) {
            // Another client has deployed the stack. A prune removes the secrets and configs that a revision has.
            StackSpec.Builder found =
                    StackObjects.toSpec(serving).toBuilder().clearSecrets().clearConfigs();
            Revisions.record(tx, members.stack(), found.build(), Revisions.SWARM, 0);
        }
        revision.getReleaseBuilder().putAllAwaitedJobs(awaitedJobs);
        start(
                revision,
                changes,
                changed -> servingRevision == 0
                        ? ReleaseRecord.newBuilder().setAfter(compare(changed).getAfter())
                        : compare(changed).setRevision(servingRevision));
        Revisions.record(tx, members.stack(), revision);
    }

    private void start(
            Revision.Builder revision,
            List<StackChange> changes,
            Function<Set<String>, ReleaseRecord.Builder> recordOf) {
        // The unfinished updates of an earlier release, or of a user, now decide the result of this release.
        Set<String> changed = new TreeSet<>();
        boolean onlyRetries = !changesSpecs(changes);
        last.filter(found -> lastResult() == Result.IN_PROGRESS || onlyRetries)
                .ifPresent(found -> changed.addAll(found.getRelease().getChangedServicesList()));
        changes.stream()
                .filter(change -> !change.getAfter().equals(change.getBefore())
                        || change.getRestarts()
                        || onlyRetries && change.hasAfter()
                        || tx.services()
                                .get(change.getId())
                                .filter(SpecsInUse::isUnfinished)
                                .isPresent())
                .forEach(change -> changed.add(change.getName()));
        // A change such as scaling keeps the status of an earlier rollback, which must not fail this release.
        changed.removeIf(name -> tx.services()
                .named(name)
                .filter(service ->
                        !SpecsInUse.isRollback(service.getUpdateStatus().getState()))
                .isEmpty());
        revision.getReleaseBuilder().setResult(Result.IN_PROGRESS).addAllChangedServices(changed);

        ReleaseRecord.Builder record = recordOf.apply(changed);
        ReleaseUser.store(record, tx);
        revision.setRecord(record);
    }

    private ReleaseRecord.Builder compare(Set<String> changedServices) {
        Set<ServiceSpec> specsBefore =
                servicesBefore.stream().map(Service::getSpec).collect(Collectors.toSet());
        Map<Key, Message> after = StackObjects.serving(members);
        Map<Key, Message> replaced = new LinkedHashMap<>();
        for (Service service : members.services()) {
            Key key = Key.service(Names.of(service));
            ServiceSpec spec = StackObjects.withNetworkNames(service.getSpec(), tx);
            boolean released = changedServices.contains(key.name())
                    || undo.filter(plan -> plan.written().containsKey(key)).isPresent()
                    || !specsBefore.contains(service.getSpec());
            if (released && !after.getOrDefault(key, spec).equals(spec)) {
                replaced.put(key, after.put(key, spec));
            }
        }
        return ReleaseUndo.compare(serving, after, replaced);
    }

    static void end(Transaction tx, Revision revision, Verdict verdict, Instant now) {
        Revision.Builder ended = stored(tx, revision);
        ended.getReleaseBuilder()
                .setResult(verdict.result())
                .setFinishedAt(Times.timestamp(now))
                .setReason(verdict.reason())
                .addAllFailedTaskIds(verdict.failedTaskIds());
        if (verdict.result() != Result.FAILED) {
            ended.getReleaseBuilder().clearChangedServices();
        }
        tx.update(ended.build());
    }

    private static Revision.Builder stored(Transaction tx, Revision revision) {
        return tx.revisions().get(revision.getId()).orElseThrow().toBuilder();
    }
}
