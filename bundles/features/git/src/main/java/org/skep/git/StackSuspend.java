package org.skep.git;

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
import picocli.CommandLine.Command;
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

    private final Swarm swarm;

    @Activate
    public StackSuspend(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        swarm.update(tx -> new StateWriter(tx, GitStack.require(tx, name))
                .suspend(session.user() + " ran \"stack suspend\"", swarm.now()));
        return Outcome.text(name);
    }
}
