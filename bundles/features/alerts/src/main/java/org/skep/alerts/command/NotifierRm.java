package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.Notifier;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code notifier rm}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"notifier rm", "notifier remove"})
@Requires(Role.ADMIN)
@Command(name = "rm", description = "Remove one or more notifiers, and discard their queued messages")
public final class NotifierRm implements ShellCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "NOTIFIER",
            description = "Notifier names",
            completionCandidates = NotifierNames.class)
    private List<String> names;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final Swarm swarm;

    @Activate
    public NotifierRm(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return EachName.remove(swarm, Notifier.TYPE, names, ifExists, NotifierRm::remove);
    }

    private static void remove(SwarmTransaction tx, String name) {
        Notifier notifier = Notifier.named(tx, name);
        tx.delete(Notifier.TYPE, notifier.name());
        RestoreOptOut.store(tx);
    }
}
