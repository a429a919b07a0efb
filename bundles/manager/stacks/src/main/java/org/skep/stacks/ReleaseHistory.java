package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.service.RollbackTarget;
import org.skep.control.server.service.SpecMerge;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.StackRevision;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.revision.StackRelease.Result;
import org.skep.rules.Revisions;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** The revisions of a stack that has at least one revision. */
record ReleaseHistory(String stack, List<Revision> newestFirst) {
    static Optional<ReleaseHistory> find(View view, String stack) {
        return Optional.of(Revisions.of(view, Revisions.ofStack(stack)))
                .filter(revisions -> !revisions.isEmpty())
                .map(revisions -> new ReleaseHistory(stack, revisions));
    }

    static ReleaseHistory of(View view, String stack) {
        return find(view, stack)
                .orElseThrow(() -> new StackMembers(stack, view).services().isEmpty()
                        ? ControlErrors.notFound("stack", stack)
                        : SkepException.user(
                                ErrorCodes.NOT_FOUND,
                                "stack " + stack + " has no history, because another client has deployed it",
                                "use \"service history\" and \"service rollback\""));
    }

    Revision newest() {
        return newestFirst.get(0);
    }

    /** Returns the revision that was serving when the newest release began. */
    Optional<Revision> previous() {
        if (newest().hasRecord()) {
            return earlier(
                    revision -> revision.getNumber() == newest().getRecord().getRevision());
        }
        Set<Result> served = Set.of(Result.SUCCEEDED, Result.SUPERSEDED, Result.UNKNOWN);
        return earlier(revision -> served.contains(revision.getRelease().getResult()))
                .or(() -> earlier(revision -> revision.getRelease().getResult() == Result.FAILED));
    }

    private Optional<Revision> earlier(Predicate<Revision> filter) {
        return newestFirst.stream().skip(1).filter(filter).findFirst();
    }

    /** @param number 0 for the previous revision */
    Revision target(long number) {
        if (number == 0) {
            return previous()
                    .orElseThrow(() -> SkepException.state(
                            "NO_SUCH_REVISION", "stack " + stack + " has nothing to roll back to", ""));
        }
        return newestFirst.stream()
                .filter(revision -> revision.getNumber() == number)
                .findFirst()
                .orElseThrow(() -> SkepException.user(
                        "NO_SUCH_REVISION",
                        "stack " + stack + " has no revision " + Long.toUnsignedString(number),
                        "specify a revision from " + newestFirst.getLast().getNumber() + " to "
                                + newest().getNumber()));
    }

    /** Whether an awaited job had completed in the target, and the data still has the job's work. */
    boolean hadCompleted(String job, long number) {
        Revision target = target(number);
        List<Revision> later = newestFirst.subList(0, newestFirst.indexOf(target));
        if (later.isEmpty()
                || later.stream().anyMatch(revision -> revision.getRelease().getRestoredData())) {
            return false;
        }
        // After an unsuccessful release, the job that was serving may be older than the job in the target's files.
        boolean succeeded = target.getRelease().getResult() == Result.SUCCEEDED;
        Revision next = number == 0 ? newest() : later.getLast();
        return (number == 0 || succeeded) && next.getRelease().getAwaitedJobsOrDefault(job, succeeded);
    }

    boolean isNewestServing(View view) {
        return SpecsInUse.isServing(view, newest());
    }

    /** Whether a later update has replaced a setting of tasks that the release had changed. */
    static boolean isOverwritten(Revision release, View view) {
        Map<StackObjects.Key, Message> before =
                StackObjects.of(release.getRecord().getBefore());
        return release.getRecord().getAfter().getServicesList().stream().anyMatch(released -> {
            String name = released.getAnnotations().getName();
            return view.services()
                    .named(name)
                    .filter(service -> !RollbackTarget.isPending(view, service))
                    .map(service -> StackObjects.withNetworkNames(service.getSpec(), view))
                    .filter(current -> StackObjects.settingsDiffer(
                            current,
                            before.get(StackObjects.Key.service(name)) instanceof ServiceSpec old
                                    ? SpecMerge.carry(old, current, released)
                                    : released))
                    .isPresent();
        });
    }

    List<StackRevision> rows() {
        List<StackRevision> rows = new ArrayList<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            Revision revision = newestFirst.get(i);
            StackRevision.Builder row = StackRevision.newBuilder()
                    .setNumber(revision.getNumber())
                    .setCreatedAt(revision.getMeta().getCreatedAt())
                    .setBy(revision.getBy())
                    .setRelease(revision.getRelease())
                    .setRollbackTo(revision.getRollbackTo());
            if (i + 1 < newestFirst.size()) {
                row.addAllChanges(StackSpecDiff.between(newestFirst.get(i + 1).getStack(), revision.getStack()));
            }
            rows.add(row.build());
        }
        return rows;
    }
}
