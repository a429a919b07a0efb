package org.skep.shell.commands.service;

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
import org.skep.command.support.listing.FilterOption;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.listing.ServiceTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code service ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"service ls", "service list"})
@Needs(Permission.READ)
@StackScoped
@Command(name = "ls", description = "List services")
public final class ServiceLs implements ShellCommand {

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private FilterOption filter = new FilterOption(() -> ServiceTable.KEYS);

    private final Control control;

    @Activate
    public ServiceLs(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        return new ServiceTable(control.tasks().counts())
                .print(control.services().list(), filter, options);
    }
}
