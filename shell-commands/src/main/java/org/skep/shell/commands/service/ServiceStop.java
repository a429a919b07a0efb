package org.skep.shell.commands.service;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.service.WaitOptions;
import org.skep.command.support.stack.StopOrStart;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.completion.ServiceNames;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code service stop}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("service stop")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "stop", description = "Stop a service, and keep its replica count and its data")
public final class ServiceStop implements ShellCommand {
    @Parameters(paramLabel = "SERVICE", description = "Service name or ID", completionCandidates = ServiceNames.class)
    private String service;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    private final Control control;

    @Activate
    public ServiceStop(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return StopOrStart.ofService(control, session, waitOptions, service).stop();
    }
}
