package org.skep.git;

import java.time.Instant;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.git.SyncState.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack suspend}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack suspend")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "suspend", description = "Stop deploying new commits of a stack, and cancel a running build")
public final class StackSuspend implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = GitStackNames.class)
    private String name;

    /** The earlier form of {@code stack unlink}. */
    @Option(names = "--forget", hidden = true)
    private boolean forget;

    private final Swarm swarm;

    @Activate
    public StackSuspend(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        swarm.update(tx -> suspend(tx, name, session.user() + " ran \"stack suspend\"", forget, swarm.now()));
        return Outcome.text(name);
    }

    static void suspend(SwarmTransaction tx, String name, String reason, boolean unlink, Instant now) {
        StateWriter state = new StateWriter(tx, GitStack.require(tx, name));
        state.suspend(reason, now);
        if (unlink) {
            state.put(SyncState.REMOVE_REQUEST, Request.create());
        }
    }
}
