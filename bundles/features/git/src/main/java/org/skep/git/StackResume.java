package org.skep.git;

import java.util.Map;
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
import org.skep.git.SyncState.Request;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code stack resume}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack resume")
@Requires(Role.OPERATOR)
@StackScoped
@Command(name = "resume", description = "Deploy new commits of a suspended stack again")
public final class StackResume implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = GitStackNames.class)
    private String name;

    private final Swarm swarm;

    @Activate
    public StackResume(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        swarm.update(tx -> {
            StateWriter state = new StateWriter(tx, GitStack.require(tx, name));
            if (state.stack().has(SyncState.SUSPENSION)) {
                state.delete(SyncState.SUSPENSION);
                state.put(SyncState.POLL_REQUEST, Request.create());
                tx.event("resume", name, Map.of());
            }
        });
        return Outcome.text(name);
    }
}
