package org.skep.git;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.stack.StackDeployer;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.Swarm;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Deployed;
import org.skep.git.SyncState.Drift;
import org.skep.git.SyncState.Release;
import org.skep.git.SyncState.Rollbacks;
import org.skep.git.remote.RemoteText;

/** Records what happens to a stack after a deploy: the result of the release, manual rollbacks and drift. */
final class CommitDeployTracker {

    /** The inputs of a comparison, which is repeated only after a change. */
    private record Compared(Release release, Map<String, Long> services) {}

    private final StackDeployer deployer;
    private final Map<String, Compared> compared = new HashMap<>();

    CommitDeployTracker(StackDeployer deployer) {
        this.deployer = deployer;
    }

    void forget(String stack) {
        compared.remove(stack);
    }

    /** Returns whether a rollback has suspended the stack. */
    boolean suspendAfterRollback(Swarm swarm, GitStack stack) throws InterruptedException {
        if (newRollback(stack).isEmpty()) {
            return false;
        }
        StateWriter.apply(
                swarm,
                stack,
                state -> newRollback(state.stack()).ifPresent(id -> {
                    state.suspend(id.substring(0, id.lastIndexOf('@')), swarm.now());
                    state.put(SyncState.ROLLBACKS, new Rollbacks(state.stack().manualRollbacks()));
                    state.setAttemptState(Attempt.State.DEPLOYING, Attempt.State.ROLLED_BACK);
                    state.setAttemptState(Attempt.State.DEPLOYED, Attempt.State.ROLLED_BACK);
                    state.stack()
                            .get(SyncState.RELEASE)
                            .ifPresent(release -> state.put(SyncState.RELEASE, release.ended()));
                    state.stack().revisions().stream()
                            .findFirst()
                            .filter(newest ->
                                    newest.rollback() && !newest.user().isEmpty())
                            .ifPresent(newest -> state.put(SyncState.DEPLOYED, new Deployed(newest.commit())));
                }));
        return true;
    }

    private static Optional<String> newRollback(GitStack stack) {
        List<String> seen = stack.get(SyncState.ROLLBACKS).map(Rollbacks::ids).orElse(List.of());
        return stack.manualRollbacks().stream().filter(id -> !seen.contains(id)).findFirst();
    }

    void recordResult(Swarm swarm, GitStack stack) throws InterruptedException {
        if (stack.get(SyncState.RELEASE).filter(Release::pending).isPresent()) {
            StateWriter.apply(
                    swarm,
                    stack,
                    state -> state.stack()
                            .get(SyncState.RELEASE)
                            .filter(Release::pending)
                            .ifPresent(release -> recordResult(state, release)));
        }
    }

    private static void recordResult(StateWriter state, Release release) {
        GitStack stack = state.stack();
        // A commit that matches the result of a rollback has nothing to wait for.
        Optional<ReleaseInfo> revision = stack.revisions().stream()
                .filter(stored -> stored.number() == release.revision() && !stored.rollback())
                .findFirst();
        ReleaseInfo.Result result = revision.map(ReleaseInfo::result).orElse(ReleaseInfo.Result.SUPERSEDED);
        if (result == ReleaseInfo.Result.IN_PROGRESS) {
            return;
        }
        state.put(SyncState.RELEASE, release.ended());
        if (result == ReleaseInfo.Result.SUPERSEDED
                && stack.attemptIn(Attempt.State.DEPLOYING).isEmpty()) {
            // The next commit has replaced the release.
            return;
        }
        if (result == ReleaseInfo.Result.SUPERSEDED && revision.isPresent()) {
            stack.attemptIn(Attempt.State.DEPLOYING)
                    .ifPresent(attempt ->
                            state.fail(attempt, Attempt.State.FAILED, "another deploy replaced the release"));
            return;
        }
        boolean rolledBack = result == ReleaseInfo.Result.ROLLED_BACK;
        if (result != ReleaseInfo.Result.FAILED && !rolledBack) {
            state.put(SyncState.DEPLOYED, new Deployed(release.commit()));
            state.setAttemptState(Attempt.State.DEPLOYING, Attempt.State.DEPLOYED);
            state.tx().event("deploy", stack.name(), Map.of("commit", release.commit()));
            return;
        }
        stack.attemptIn(Attempt.State.DEPLOYING)
                .ifPresent(attempt -> state.fail(
                        attempt,
                        rolledBack ? Attempt.State.AUTO_ROLLED_BACK : Attempt.State.FAILED,
                        revision.orElseThrow().reason()));
        ReleaseInfo newest = stack.revisions().get(0);
        if (newest.rollback() && newest.user().isEmpty()) {
            state.put(
                    SyncState.RELEASE,
                    new Release(stack.deployedCommit(), newest.number(), stack.serviceRevisions(), false));
        }
    }

    void recordDrift(Swarm swarm, GitStack stack) throws InterruptedException {
        Optional<Release> ended = stack.get(SyncState.RELEASE).filter(release -> !release.pending());
        if (ended.isEmpty()) {
            return;
        }
        Compared current = new Compared(ended.get(), stack.serviceRevisions());
        if (current.equals(compared.get(stack.name()))) {
            return;
        }
        Map<String, String> drift = drift(stack.name(), current);
        StateWriter.apply(swarm, stack, state -> {
            if (drift.isEmpty()) {
                state.delete(SyncState.DRIFT);
            } else {
                state.put(SyncState.DRIFT, new Drift(drift));
            }
        });
        compared.put(stack.name(), current);
    }

    private Map<String, String> drift(String stack, Compared state) throws InterruptedException {
        // A service that has not changed since the deploy matches the commit, even if that deploy added no revision.
        Set<String> changed = new TreeSet<>(state.services().keySet());
        changed.addAll(state.release().services().keySet());
        changed.removeIf(name -> Objects.equals(
                state.services().get(name), state.release().services().get(name)));
        Map<String, String> drift = new TreeMap<>();
        if (changed.isEmpty()) {
            return drift;
        }
        try {
            deployer.drift(stack, state.release().revision())
                    .forEach((service, difference) -> drift.put(service, RemoteText.printable(difference)));
            drift.keySet().retainAll(changed);
        } catch (SkepException e) {
            if (e.code().equals(ErrorCodes.NO_LEADER)) {
                throw e;
            }
            // The revision is no longer stored, or can no longer be applied.
            changed.forEach(service -> drift.put(service, "changed"));
        }
        return drift;
    }
}
