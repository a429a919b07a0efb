package org.skep.git;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackUser;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.Swarm;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Check;
import org.skep.git.SyncState.Deployed;
import org.skep.git.SyncState.ImageRetries;
import org.skep.git.SyncState.Release;
import org.skep.git.remote.Repositories;

/**
 * Checks the repository of a stack once, and deploys the newest commit if the commit is new. Ends when the stack has
 * its new revision. {@link CommitDeployTracker} records the result of the release.
 *
 * @param stack the state at the start
 */
record SyncOperation(GitStack stack, Instant start, DeployLog log, Repositories repositories, StackDeployer deployer)
        implements Operations.Work {

    static final Duration TIMEOUT = Duration.ofMinutes(30);

    /** The clock and the timer of the operation can differ slightly. */
    private static final Duration TIMEOUT_TOLERANCE = Duration.ofSeconds(10);

    /** Errors that say nothing about the commit or the repository. */
    private static final Set<String> TRANSIENT_ERRORS =
            Set.of(ErrorCodes.NO_LEADER, ErrorCodes.OUTCOME_UNKNOWN, ErrorCodes.INTERRUPTED);

    private record Download(String commit, Repositories.Snapshot snapshot) {}

    @Override
    public void run(Swarm swarm) throws InterruptedException {
        try {
            Optional<ImageRetries> retry = findArrivedImage();
            Optional<Attempt> finished = finishedAttempt().filter(attempt -> retry.isEmpty());
            Optional<Download> download = check(swarm, finished);
            if (download.isPresent()) {
                deployIfChanged(swarm, download.get(), finished, retry);
            }
        } catch (InterruptedException e) {
            if (swarm.now().isBefore(start.plus(TIMEOUT).minus(TIMEOUT_TOLERANCE))) {
                throw e;
            }
            fail(swarm, "the deploy took longer than " + TIMEOUT.toMinutes() + " minutes");
        }
        StateWriter.apply(swarm, stack, state -> {
            // A request that has arrived in the meantime may be for a newer commit.
            Stream.of(SyncState.POLL_REQUEST, SyncState.DEPLOY_REQUEST)
                    .filter(type -> state.stack().get(type).equals(stack.get(type)))
                    .forEach(state::delete);
        });
    }

    private boolean isForced() {
        return stack.has(SyncState.DEPLOY_REQUEST);
    }

    private Optional<Attempt> finishedAttempt() {
        return stack.get(SyncState.ATTEMPT).filter(attempt -> !isForced() && attempt.state() != Attempt.State.BUILDING);
    }

    /** CI often pushes an image after its commit. Returns the retries including the image, once the image exists. */
    private Optional<ImageRetries> findArrivedImage() throws InterruptedException {
        Optional<String> image = finishedAttempt().flatMap(Attempt::missingImage);
        if (image.isEmpty()) {
            return Optional.empty();
        }
        String tree = finishedAttempt().orElseThrow().tree();
        List<String> images = new ArrayList<>();
        stack.get(SyncState.IMAGE_RETRIES)
                .filter(retries -> retries.tree().equals(tree))
                .ifPresent(retries -> images.addAll(retries.images()));
        if (images.contains(image.get()) || !deployer.imageExists(stack.source().user(), image.get())) {
            return Optional.empty();
        }
        images.add(image.get());
        return Optional.of(new ImageRetries(tree, images));
    }

    /** @param finished the attempt that must not be repeated */
    private Optional<Download> check(Swarm swarm, Optional<Attempt> finished) throws InterruptedException {
        String newest = stack.newestCommit();
        boolean connected = false;
        Optional<Download> download = Optional.empty();
        Optional<SkepException> failure = Optional.empty();
        try (Repositories.Head head =
                repositories.connect(stack.source().authorize(stack.name(), deployer, stack.view()))) {
            newest = head.commit();
            connected = true;
            if (!finished.map(Attempt::commit).equals(Optional.of(newest))) {
                download = Optional.of(new Download(newest, head.download()));
            }
        } catch (SkepException e) {
            failure = Optional.of(requireLasting(e));
        }
        boolean invalid = connected
                && failure.filter(e -> e.code().equals(Repositories.INVALID_COMMIT))
                        .isPresent();
        String error = failure.map(SkepException::line).orElse("");
        Check check = new Check(swarm.now(), newest, invalid ? "" : error);
        if (invalid) {
            log.add("Error: " + error);
        }
        StateWriter.apply(swarm, stack, state -> {
            state.put(SyncState.CHECK, check);
            if (invalid) {
                log.store(state);
                state.fail(new Attempt(check.newest(), "", Attempt.State.BUILDING, ""), Attempt.State.FAILED, error);
            }
        });
        return download;
    }

    private static SkepException requireLasting(SkepException error) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (TRANSIENT_ERRORS.contains(error.code())) {
            throw error;
        }
        return error;
    }

    private void deployIfChanged(
            Swarm swarm, Download download, Optional<Attempt> finished, Optional<ImageRetries> retry)
            throws InterruptedException {
        String commit = download.commit();
        String tree = download.snapshot().tree();
        if (finished.map(Attempt::tree).equals(Optional.of(tree))) {
            StateWriter.apply(swarm, stack, state -> adopt(state, commit));
            return;
        }
        log.add("Deploying commit " + GitStack.shorten(commit) + " of "
                + stack.source().location());
        Attempt attempt = new Attempt(commit, tree, Attempt.State.BUILDING, "");
        Optional<StackUser> requester = stack.get(SyncState.REDEPLOY)
                .filter(redeploy -> redeploy.tree().equals(tree))
                .map(SyncState.Redeploy::user);
        StateWriter.apply(swarm, stack, state -> {
            state.put(SyncState.ATTEMPT, attempt);
            // A request that has arrived during the download would repeat these files.
            if (requester.isEmpty()) {
                state.stack()
                        .get(SyncState.REDEPLOY)
                        .filter(any -> !state.stack()
                                .get(SyncState.DEPLOY_REQUEST)
                                .equals(stack.get(SyncState.DEPLOY_REQUEST)))
                        .ifPresentOrElse(
                                later -> state.put(SyncState.REDEPLOY, new SyncState.Redeploy(tree, later.user())),
                                () -> state.delete(SyncState.REDEPLOY));
            }
            retry.ifPresent(retries -> state.put(SyncState.IMAGE_RETRIES, retries));
            log.store(state);
        });
        long before = newestRevision(new GitStack(stack.name(), stack.source(), swarm.view()).revisions());
        // A tag keeps its digest, so that a commit replaces only the tasks that it changes. A later flag overrides
        // this.
        List<String> flags = new ArrayList<>(List.of("--resolve-image=changed"));
        flags.addAll(stack.source().deployFlags());
        try {
            deployer.deploy(
                    requester.orElse(stack.source().user()),
                    stack.name(),
                    flags,
                    download.snapshot().archive().get(),
                    log::add);
        } catch (SkepException e) {
            fail(swarm, requireLasting(e).line());
            return;
        }
        StateWriter.apply(swarm, stack, state -> {
            log.store(state);
            startRelease(state, attempt, before);
        });
    }

    /** A commit with the same files has the same result, so a rolled-back release does not return with it. */
    private static void adopt(StateWriter state, String commit) {
        Attempt last = state.stack().get(SyncState.ATTEMPT).orElseThrow();
        state.put(SyncState.ATTEMPT, new Attempt(commit, last.tree(), last.state(), last.error()));
        if (last.state() == Attempt.State.DEPLOYED) {
            state.put(SyncState.DEPLOYED, new Deployed(commit));
        }
        state.stack()
                .get(SyncState.RELEASE)
                .filter(release -> release.commit().equals(last.commit()))
                .ifPresent(release -> state.put(
                        SyncState.RELEASE,
                        new Release(commit, release.revision(), release.services(), release.pending())));
    }

    private static void startRelease(StateWriter state, Attempt attempt, long before) {
        List<ReleaseInfo> revisions = state.stack().revisions();
        // A deploy that changes nothing adds no revision. A release that fails at once has a rollback already.
        long revision = revisions.stream()
                .filter(added -> added.number() > before && !added.rollback())
                .mapToLong(ReleaseInfo::number)
                .max()
                .orElse(newestRevision(revisions));
        state.put(
                SyncState.RELEASE,
                new Release(attempt.commit(), revision, state.stack().serviceRevisions(), true));
        state.put(SyncState.ATTEMPT, attempt.with(Attempt.State.DEPLOYING, ""));
        state.delete(SyncState.DRIFT);
    }

    private static long newestRevision(List<ReleaseInfo> revisions) {
        return revisions.isEmpty() ? 0 : revisions.get(0).number();
    }

    private void fail(Swarm swarm, String cause) throws InterruptedException {
        StateWriter.apply(swarm, stack, state -> {
            log.store(state);
            state.stack()
                    .attemptIn(Attempt.State.BUILDING)
                    .ifPresentOrElse(
                            attempt -> state.fail(attempt, Attempt.State.FAILED, cause),
                            () -> state.put(SyncState.CHECK, new Check(swarm.now(), stack.newestCommit(), cause)));
        });
    }
}
