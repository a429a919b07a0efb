package org.skep.shell.commands.stack;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.listing.FilterOption;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Service;
import org.skep.shell.commands.listing.ServiceTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack services}: lists the services of a stack. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack services")
@Needs(Permission.READ)
@StackScoped
@Command(name = "services", description = "List the services in the stack")
public final class StackServices implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> ServiceTable.KEYS);

    private final Control control;

    @Activate
    public StackServices(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        List<Service> services = control.services().ofStack(stack);
        if (services.isEmpty()) {
            session.err().println("Nothing found in stack: " + stack);
            session.err().flush();
            return Outcome.done();
        }
        return new ServiceTable(control.tasks().counts(stack)).print(services, filter, options);
    }
}
