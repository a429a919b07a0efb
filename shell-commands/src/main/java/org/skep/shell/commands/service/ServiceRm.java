package org.skep.shell.commands.service;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.rules.volume.OldCopies;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service rm}: removes services and their tasks. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"service rm", "service remove"})
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "rm", description = "Remove one or more services")
public final class ServiceRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "SERVICE",
            description = "Service names or IDs",
            completionCandidates = ServiceNames.class)
    private List<String> services;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Control control;

    @Activate
    public ServiceRm(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) {
        ObjectLookup<Service> lookup = new ObjectLookup<>(control.services()::get, Names::of);
        return Outcome.each(ifExists.select(services, reference -> lookup.exists(reference, session)), service -> {
            Service removed = control.services().get(service);
            Optional<String> warning = OldCopies.describeRemoval(
                    Names.of(removed), control.tasks().allOfService(removed.getId()).stream());
            control.services().remove(removed.getId());
            warning.ifPresent(text -> session.err().println("warning: " + text));
            return Outcome.text(service);
        });
    }
}
