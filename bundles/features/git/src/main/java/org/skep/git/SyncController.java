package org.skep.git;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.stack.StackDeployer;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Operations;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.Topic;
import org.skep.git.SyncState.Request;
import org.skep.git.remote.Repositories;

/** Starts a {@link SyncOperation} for each stack that is due, and ends the operations that are no longer wanted. */
@Component
public final class SyncController implements Controller {

    /** Each operation can have a commit in memory. */
    private static final int MAX_OPERATIONS = 4;

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(1);

    private final Repositories repositories;
    private final StackDeployer deployer;

    /** The last operation of each stack in this leadership. */
    private final Map<String, StartedSync> started = new HashMap<>();

    private Operations operations;
    private CommitDeployTracker releases;

    @Activate
    public SyncController(@Reference Repositories repositories, @Reference StackDeployer deployer) {
        this.repositories = repositories;
        this.deployer = deployer;
    }

    @Override
    public String name() {
        return "sync";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES, Topic.SERVICES, Topic.STACKS);
    }

    @Override
    public void start(Operations operations) {
        this.operations = operations;
        releases = new CommitDeployTracker(deployer);
        started.clear();
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        // Read before the state, so that the state includes all writes of the operations that have ended.
        Set<String> running = operations.running();
        List<GitStack> stacks = new ArrayList<>(GitStack.all(swarm.view()));
        // If operations are scarce, the stack that has waited longest is next.
        stacks.sort(Comparator.comparing(
                stack -> lastOperation(stack).map(StartedSync::start).orElse(Instant.MIN)));
        List<Duration> delays = new ArrayList<>();
        for (GitStack stack : stacks) {
            reconcile(swarm, stack, running.contains(stack.name())).ifPresent(delays::add);
        }
        return delays.stream().min(Comparator.naturalOrder());
    }

    private Optional<StartedSync> lastOperation(GitStack stack) {
        return Optional.ofNullable(started.get(stack.name()));
    }

    private Optional<Duration> reconcile(Swarm swarm, GitStack stack, boolean running) throws InterruptedException {
        if (isRemoved(stack)) {
            remove(swarm, stack, running);
            return Optional.empty();
        }
        if (releases.suspendAfterRollback(swarm, stack)) {
            operations.cancel(stack.name());
            return Optional.empty();
        }
        releases.recordResult(swarm, stack);
        if (running) {
            supervise(swarm, stack);
            return Optional.of(LOG_INTERVAL);
        }
        if (swarm.localView().restoreMode() != RestoreMode.NONE
                || stack.isStopped() && !stack.has(SyncState.DEPLOY_REQUEST)) {
            return Optional.empty();
        }
        releases.recordDrift(swarm, stack);
        Optional<Duration> delay = timeUntilDue(stack, swarm.now());
        if (!delay.equals(Optional.of(Duration.ZERO))) {
            return delay;
        }
        if (operations.running().size() < MAX_OPERATIONS) {
            SyncOperation operation = new SyncOperation(stack, swarm.now(), new DeployLog(), repositories, deployer);
            operations.start(stack.name(), SyncOperation.TIMEOUT, operation);
            started.put(stack.name(), StartedSync.of(operation));
        }
        return Optional.of(LOG_INTERVAL);
    }

    /** The Docker CLI removes a stack service by service, and {@code stack rm} also works without this plug-in. */
    static boolean isRemoved(GitStack stack) {
        return stack.has(SyncState.REMOVE_REQUEST)
                || stack.get(SyncState.RELEASE)
                                .filter(release -> !release.services().isEmpty())
                                .isPresent()
                        && stack.services().isEmpty();
    }

    private void remove(Swarm swarm, GitStack stack, boolean running) throws InterruptedException {
        if (running) {
            operations.cancel(stack.name());
            StateWriter.apply(swarm, stack, state -> state.put(SyncState.REMOVE_REQUEST, Request.create()));
            return;
        }
        swarm.update(tx -> tx.get(Source.TYPE, stack.name())
                .filter(source -> isRemoved(new GitStack(stack.name(), source, tx)))
                .ifPresent(source -> SyncState.deleteAll(tx, stack.name())));
        started.remove(stack.name());
        releases.forget(stack.name());
    }

    private void supervise(Swarm swarm, GitStack stack) throws InterruptedException {
        Optional<StartedSync> wanted = lastOperation(stack).filter(operation -> operation.isWantedBy(stack));
        if (wanted.isEmpty()) {
            operations.cancel(stack.name());
        } else if (wanted.get().log().takeChange(swarm.now(), LOG_INTERVAL)) {
            StateWriter.apply(swarm, stack, wanted.get().log()::store);
        }
    }

    /** Returns zero if the stack is due, and empty if only a command can make the stack due. */
    private Optional<Duration> timeUntilDue(GitStack stack, Instant now) {
        if (stack.has(SyncState.SUSPENSION) && !stack.has(SyncState.DEPLOY_REQUEST)) {
            return Optional.empty();
        }
        // A request that the last operation has failed to end waits for the interval, which prevents a busy loop.
        return Optional.of(lastOperation(stack)
                .filter(last -> last.coversRequestsOf(stack))
                .filter(last -> !now.isBefore(last.start()))
                .map(last ->
                        Duration.between(now, last.start().plus(stack.source().interval())))
                .filter(remaining -> !remaining.isNegative())
                .orElse(Duration.ZERO));
    }
}
