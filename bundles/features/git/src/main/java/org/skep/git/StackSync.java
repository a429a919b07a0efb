package org.skep.git;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.DetachOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.TimeoutOption;
import org.skep.api.stack.StackDeployer;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.git.SyncState.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack sync}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack sync")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "sync", description = "Deploy the newest commit of a stack's Git repository now, and undo drift")
public final class StackSync implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = GitStackNames.class)
    private String name;

    @Mixin
    private DetachOption detach = new DetachOption();

    @Mixin
    private TimeoutOption timeout = new TimeoutOption();

    @Option(
            names = {"-q", "--quiet"},
            description = "Suppress progress output")
    private boolean quiet;

    private final Swarm swarm;
    private final StackDeployer deployer;

    @Activate
    public StackSync(@Reference Swarm swarm, @Reference StackDeployer deployer) {
        this.deployer = deployer;
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmView view = swarm.view();
        GitStack before = GitStack.require(view, name);
        GitStack.requireNotPaused(view, name);
        swarm.update(tx -> {
            GitStack stack = GitStack.require(tx, name);
            StateWriter state = new StateWriter(tx, stack);
            deployer.lesserUser(session, stack.source().user())
                    .flatMap(
                            user -> stack.get(SyncState.ATTEMPT).map(last -> new SyncState.Redeploy(last.tree(), user)))
                    .ifPresentOrElse(
                            redeploy -> state.put(SyncState.REDEPLOY, redeploy),
                            () -> state.delete(SyncState.REDEPLOY));
            state.put(SyncState.DEPLOY_REQUEST, Request.create());
        });
        return detach.isSet()
                ? Outcome.text(name)
                : new DeployWaiter(swarm, session, quiet)
                        .await(name, before.get(SyncState.LOG), before.get(SyncState.SUSPENSION), timeout);
    }
}
