package org.skep.shell.commands.service;

import java.time.InstantSource;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.status.TakenPorts;
import org.skep.protocol.Service;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.commands.completion.ServiceNames;
import org.skep.shell.commands.listing.TaskListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service ps}: lists the current and past tasks of services. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service ps")
@Needs(Permission.READ)
@StackScoped
@Command(name = "ps", description = "List the tasks of one or more services")
public final class ServicePs implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "SERVICE",
            description = "Service names or IDs",
            completionCandidates = ServiceNames.class)
    private List<String> services;

    @Mixin
    private TaskListing listing = new TaskListing();

    private final Control control;
    private final MemoryBudget budget;
    private final InstantSource clock;

    @Activate
    public ServicePs(@Reference Control control, @Reference MemoryBudget budget) {
        this(control, budget, InstantSource.system());
    }

    ServicePs(Control control, MemoryBudget budget, InstantSource clock) {
        this.control = control;
        this.budget = budget;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) {
        return listing.print(
                control,
                budget,
                services,
                reference -> {
                    Service service = control.services().get(reference);
                    if (service.getEndpoint().getPortsCount() > 0) {
                        // Warn about published ports that are already in use on a node.
                        TakenPorts.of(service, control.nodes().list())
                                .forEach(line -> session.err().print("warning: " + line + "\n"));
                        session.err().flush();
                    }
                    return control.tasks().allOfService(service.getId());
                },
                clock.instant());
    }
}
