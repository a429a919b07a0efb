package org.example.command;

import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code PLUGIN_NAME hello [NAME]}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("PLUGIN_NAME hello")
@Requires(Role.VIEWER)
@Command(name = "hello", description = "Print a greeting")
public final class HelloCommand implements ShellCommand {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Name to greet")
    private String name = "swarm";

    @Override
    public Outcome run(Session session) {
        return Outcome.text("Hello, " + name);
    }
}
