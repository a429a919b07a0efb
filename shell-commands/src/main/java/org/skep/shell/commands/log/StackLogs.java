package org.skep.shell.commands.log;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.stack.StackSource;
import org.skep.command.support.completion.StackNames;
import org.skep.control.Control;
import org.skep.control.Logs;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stack logs}: prints the logs of all tasks in a stack, in time order. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("stack logs")
@Needs(Permission.READ)
@StackScoped
@Command(name = "logs", description = "Fetch the logs of all services in a stack")
public final class StackLogs implements ShellCommand {

    @Parameters(paramLabel = "STACK", description = "Name of the stack", completionCandidates = StackNames.class)
    private String stack;

    @Mixin
    private LogFlags flags = new LogFlags();

    @Option(names = "--deploy", description = "Show the output of the last build and deploy from a repository")
    private boolean deploy;

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<StackSource> sources = new CopyOnWriteArrayList<>();

    private final Control control;
    private final InstantSource clock;

    @Activate
    public StackLogs(@Reference Control control) {
        this(control, InstantSource.system());
    }

    StackLogs(Control control, InstantSource clock) {
        this.control = control;
        this.clock = clock;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (deploy) {
            return printDeployLog(session);
        }
        flags.print(Logs.STACK + stack, control, session, clock.instant());
        return Outcome.done();
    }

    private Outcome printDeployLog(Session session) throws InterruptedException {
        for (StackSource source : sources) {
            if (control.scope().includes(stack) && source.printDeployLog(stack, flags.follow(), session)) {
                return Outcome.done();
            }
        }
        throw SkepException.user(
                ErrorCodes.NOT_FOUND,
                "stack " + stack + " has no deploy log, because no running plug-in deploys the stack",
                "see \"stack ls\"");
    }
}
