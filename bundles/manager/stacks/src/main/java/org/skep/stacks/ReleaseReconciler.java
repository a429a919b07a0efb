package org.skep.stacks;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.text.FailureText;
import org.skep.control.Stacks;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Service;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.stacks.ReleaseUndo.LaterUpdates;
import org.skep.store.Change;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.Transaction;
import org.skep.store.View;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.StoreLoop;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the results of stack releases, and rolls back failed releases. A new leader continues the work. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class ReleaseReconciler implements Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseReconciler.class);
    /** Results depend on time too, and a large update changes its tasks far more often than this. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Store store;
    private final StackOperations stacks;
    private final Loop loop;
    /** The releases in progress, by revision ID. */
    private final Map<String, ReleaseTracker> trackers = new HashMap<>();

    private StoreLoop storeLoop;
    private Timers timers;
    private boolean polling;

    @Activate
    public ReleaseReconciler(@Reference Store store, @Reference StackOperations stacks, @Reference Loops loops) {
        this.store = store;
        this.stacks = stacks;
        this.loop = loops.open("skep-releases");
    }

    @Activate
    public void start() {
        storeLoop = new StoreLoop(loop, store, EnumSet.of(Kind.REVISION, Kind.SERVICE), this);
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        trackers.clear();
        polling = false;
        Revisions.ofAllStacks(view).forEach(this::track);
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        for (Change change : changes) {
            trackers.remove(change.id());
            if (change.after() instanceof Revision revision) {
                track(revision);
            } else if (change.after() instanceof Service service
                    && service.getUpdateStatus().hasCompletedAt()) {
                recordRecovery(view, Stacks.nameOf(service.getSpec().getAnnotations()));
            }
        }
    }

    /** A failed release succeeds if users complete its updates. */
    private void recordRecovery(View view, String stack) throws InterruptedException {
        Optional<Revision> recovered = ReleaseHistory.find(view, stack)
                .map(ReleaseHistory::newest)
                .filter(newest -> newest.getRelease().getResult() == StackRelease.Result.FAILED
                        && SpecsInUse.changedServicesWork(view, newest)
                        && !ReleaseHistory.isOverwritten(newest, view))
                .flatMap(newest -> view.revisions().get(newest.getId()));
        if (recovered.isPresent()) {
            store.update(tx ->
                    end(tx, recovered.get(), new ReleaseTracker.Verdict(StackRelease.Result.SUCCEEDED, "", List.of())));
        }
    }

    private void track(Revision revision) {
        if (revision.getRelease().getResult() == StackRelease.Result.IN_PROGRESS) {
            trackers.put(revision.getId(), new ReleaseTracker(revision.getRecord()));
            schedulePoll();
        }
    }

    private void schedulePoll() {
        if (!polling && !trackers.isEmpty()) {
            polling = true;
            timers.after(POLL_INTERVAL, this::poll);
        }
    }

    private void poll() throws InterruptedException {
        polling = false;
        for (Map.Entry<String, ReleaseTracker> entry : trackers.entrySet()) {
            View view = store.view();
            Optional<Revision> revision = view.revisions().get(entry.getKey());
            Optional<ReleaseTracker.Verdict> verdict =
                    revision.flatMap(found -> entry.getValue().evaluate(found, view, timers.now()));
            if (verdict.isPresent()) {
                finish(revision.get(), verdict.get());
            }
        }
        schedulePoll();
    }

    private void finish(Revision revision, ReleaseTracker.Verdict verdict) throws InterruptedException {
        String stack = Revisions.stackOf(revision);
        Optional<Revision> target = ReleaseHistory.find(store.view(), stack).flatMap(ReleaseHistory::previous);
        String reason = verdict.reason();
        if (verdict.result() == StackRelease.Result.FAILED
                && revision.getStack().getRollbackOnFailure()
                && target.isPresent()) {
            try {
                ReleaseUser.rollBackAs(
                        revision,
                        store.view(),
                        () -> stacks.rollback(
                                stack,
                                0,
                                LaterUpdates.KEEP,
                                Revisions.SWARM,
                                /* dryRun= */ false,
                                tx -> {
                                    if (!end(
                                            tx,
                                            revision,
                                            verdict.with(StackRelease.Result.ROLLED_BACK, verdict.reason()))) {
                                        throw ControlErrors.outOfSequence("stack", stack);
                                    }
                                }));
                LOG.warn(
                        "Rolled back stack {} to revision {}: {}",
                        stack,
                        target.get().getNumber(),
                        FailureText.describe(reason, "stack history --no-trunc " + stack));
                return;
            } catch (SkepException e) {
                if (e.code().equals(ErrorCodes.OUT_OF_SEQUENCE)) {
                    // The stack has changed meanwhile. The next poll decides again.
                    return;
                }
                if (Set.of(ErrorCodes.NO_LEADER, ErrorCodes.OUTCOME_UNKNOWN, ErrorCodes.INTERRUPTED)
                        .contains(e.code())) {
                    throw e;
                }
                reason += "; the rollback failed: " + e.getMessage();
            }
        }
        ReleaseTracker.Verdict recorded = verdict.with(verdict.result(), reason);
        store.update(tx -> end(tx, revision, recorded));
    }

    /** Returns false if a deploy has ended the release meanwhile. */
    private boolean end(Transaction tx, Revision revision, ReleaseTracker.Verdict verdict) {
        boolean unchanged = tx.revisions().get(revision.getId()).equals(Optional.of(revision));
        if (unchanged) {
            ReleaseWriter.end(tx, revision, verdict, timers.now());
        }
        return unchanged;
    }

    @Override
    public String toString() {
        return "releases of stacks";
    }
}
