package org.skep.git;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.swarm.Swarm;
import org.skep.git.SyncState.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack unlink}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack unlink")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "unlink", description = "Stop deploying a stack from its Git repository; the services keep running")
public final class StackUnlink implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = GitStackNames.class)
    private String name;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Swarm swarm;

    @Activate
    public StackUnlink(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return swarm.compute(tx -> {
            if (ifExists.isSet() && GitStack.find(tx, name).isEmpty()) {
                return Outcome.done();
            }
            StateWriter state = new StateWriter(tx, GitStack.require(tx, name));
            state.suspend(session.user() + " ran \"stack unlink\"", swarm.now());
            state.put(SyncState.REMOVE_REQUEST, Request.create());
            return Outcome.text(name);
        });
    }
}
