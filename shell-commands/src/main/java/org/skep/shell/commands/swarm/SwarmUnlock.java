package org.skep.shell.commands.swarm;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code swarm unlock}: unlocks a manager with a key that is prompted for or read from standard input. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("swarm unlock")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "unlock", description = "Unlock a locked manager")
public final class SwarmUnlock implements ShellCommand, Validatable {

    @Secret
    @Parameters(arity = "0..*", hidden = true, description = "Not accepted; enter the key at the prompt")
    private List<String> keys = List.of();

    private final SwarmLifecycle swarm;
    private CommandSpec command;

    @Activate
    public SwarmUnlock(@Reference SwarmLifecycle swarm) {
        this.swarm = swarm;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        if (!keys.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(),
                    "the unlock key is not accepted as an argument: enter it at the prompt, or send it on standard input");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        SwarmLifecycle.State state = swarm.membership().state();
        if (state == SwarmLifecycle.State.INACTIVE) {
            throw SkepException.state(ErrorCodes.NOT_IN_SWARM, "this node is not part of a swarm", "");
        }
        if (state != SwarmLifecycle.State.LOCKED) {
            return Outcome.text("This node is not locked.");
        }
        swarm.unlock(session.secret("Enter unlock key: "));
        return Outcome.done();
    }
}
