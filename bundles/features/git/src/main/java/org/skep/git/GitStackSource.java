package org.skep.git;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.command.Column;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackSource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.text.Durations;
import org.skep.git.SyncState.Log;
import org.skep.git.SyncState.Rollbacks;
import org.skep.git.SyncState.Suspension;
import org.skep.git.remote.RemoteText;
import org.skep.git.remote.Repositories;

/** The Git part of {@code stack deploy}, {@code stack ls}, {@code stack logs} and {@code stack rm}. */
@Component
public final class GitStackSource implements StackSource {

    private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CELL_LENGTH = 50;

    private final Swarm swarm;
    private final StackDeployer deployer;
    private final Repositories repositories;

    @Activate
    public GitStackSource(
            @Reference Swarm swarm, @Reference StackDeployer deployer, @Reference Repositories repositories) {
        this.swarm = swarm;
        this.deployer = deployer;
        this.repositories = repositories;
    }

    @Override
    public List<Flag> flags() {
        return GitFlags.ALL;
    }

    @Override
    public Outcome deploy(Request request, Session session) throws InterruptedException {
        String name = request.stack();
        GitStack.requireNotPaused(swarm.view(), name);
        Source source = GitFlags.parse(request, deployer.userOf(session));
        if (!source.webhookSecret().isEmpty()) {
            swarm.view().requireEnabled("org.skep.dashboard", "cannot receive webhooks");
        }
        // A wrong URL or key must not replace a source that works.
        repositories.connect(source.authorize(name, deployer, swarm.view())).close();
        Optional<Log> log = swarm.compute(tx -> {
            if (tx.get(SyncState.REMOVE_REQUEST, name).isPresent()) {
                SyncState.deleteAll(tx, name);
            }
            StateWriter state = new StateWriter(tx, new GitStack(name, source, tx));
            state.put(Source.TYPE, source);
            state.put(SyncState.ROLLBACKS, new Rollbacks(state.stack().manualRollbacks()));
            state.put(SyncState.DEPLOY_REQUEST, SyncState.Request.create());
            state.delete(SyncState.SUSPENSION);
            state.delete(SyncState.REDEPLOY);
            if (state.stack().services().isEmpty()) {
                // The controller would take the missing services for a removal of the stack.
                state.delete(SyncState.RELEASE);
            }
            return state.stack().get(SyncState.LOG);
        });
        return request.detach()
                ? Outcome.text("Deploying stack " + name + " from " + source.location())
                : new DeployWaiter(swarm, session, request.quiet())
                        .await(name, log, Optional.empty(), request.timeout());
    }

    /** Asks the leader only if the plug-in is in use, so that other stacks never depend on this plug-in. */
    private SwarmView view() throws InterruptedException {
        SwarmView local = swarm.localView();
        return local.resources(Source.TYPE).isEmpty() ? local : swarm.view();
    }

    @Override
    public Listing list(ListOptions options) throws InterruptedException {
        Map<String, GitStack> stacks = GitStack.all(view()).stream()
                .filter(stack -> !stack.has(SyncState.REMOVE_REQUEST))
                .collect(Collectors.toMap(GitStack::name, stack -> stack));
        boolean full = options.noTrunc();
        UnaryOperator<String> commit = id -> full ? id : GitStack.shorten(id);
        UnaryOperator<String> text = value -> full ? value : RemoteText.abbreviate(value, MAX_CELL_LENGTH);
        Instant now = swarm.now();
        List<Column<GitStack>> columns = List.of(
                Column.of("COMMIT", "Commit", stack -> commit.apply(stack.deployedCommit())),
                Column.of("NEWEST", "NewestCommit", stack -> commit.apply(stack.newestCommit())),
                Column.of("SYNC", "Sync", GitStack::status),
                Column.of(
                        "CHECKED",
                        "Checked",
                        stack -> stack.get(SyncState.CHECK)
                                .map(check -> Durations.ago(check.time(), now))
                                .orElse("")),
                Column.of("DRIFT", "Drift", stack -> text.apply(stack.drift())),
                Column.of("ERROR", "Error", stack -> text.apply(stack.error())),
                Column.hidden(
                        "REPOSITORY",
                        "Repository",
                        stack -> stack.source().location().toString()),
                Column.hidden("USER", "User", stack -> stack.source().user().name()),
                Column.hidden(
                        "SUSPENDED",
                        "Suspended",
                        stack -> stack.get(SyncState.SUSPENSION)
                                .map(Suspension::reason)
                                .orElse("")));
        return new Listing(
                stacks.keySet(),
                columns.stream()
                        .map(column -> new Column<String>(
                                column.header(),
                                column.field(),
                                column.shown(),
                                name -> stacks.containsKey(name)
                                        ? column.value().apply(stacks.get(name))
                                        : ""))
                        .toList());
    }

    @Override
    public List<String> stacksOf(String user) throws InterruptedException {
        return GitStack.all(view()).stream()
                .filter(stack -> stack.source().user().name().equals(user))
                .map(GitStack::name)
                .toList();
    }

    @Override
    public boolean printDeployLog(String name, boolean follow, Session session) throws InterruptedException {
        if (GitStack.find(swarm.view(), name).isEmpty()) {
            return false;
        }
        try (StateFollower follower = new StateFollower(swarm)) {
            do {
                GitStack.require(follower.next(), name)
                        .get(SyncState.LOG)
                        .ifPresent(log -> follower.print(log, session.out()));
            } while (follow && !session.out().checkError());
        }
        return true;
    }

    @Override
    public boolean remove(String name, Session session) throws InterruptedException {
        if (view().get(Source.TYPE, name).isEmpty()) {
            return false;
        }
        swarm.update(tx -> GitStack.find(tx, name)
                .ifPresent(stack -> tx.put(SyncState.REMOVE_REQUEST, name, SyncState.Request.create())));
        // Wait for the end of a running deploy. If the leader's plug-in is stopped, no deploy is running.
        Instant deadline = swarm.now().plus(REMOVE_TIMEOUT);
        try (StateFollower follower = new StateFollower(swarm)) {
            boolean pending = true;
            while (pending && swarm.now().isBefore(deadline)) {
                pending = follower.next().get(SyncState.REMOVE_REQUEST, name).isPresent();
            }
        }
        return true;
    }
}
