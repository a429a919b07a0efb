package org.skep.shell.commands.stack;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.command.support.completion.StackNames;
import org.skep.command.support.service.WaitOptions;
import org.skep.command.support.stack.StopOrStart;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stack start}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack start")
@Needs(Permission.MANAGE_SERVICES)
@StackScoped
@Command(name = "start", description = "Start a stopped stack")
public final class StackStart implements ShellCommand {
    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Mixin
    private WaitOptions waitOptions = new WaitOptions();

    private final Control control;

    @Activate
    public StackStart(@Reference Control control) {
        this.control = control;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return StopOrStart.ofStack(control, session, waitOptions, stack).start();
    }
}
