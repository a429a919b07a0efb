package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.NotifierStatus;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.swarm.Swarm;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code notifier ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"notifier ls", "notifier list"})
@Requires(Role.VIEWER)
@Command(name = "ls", description = "List notifiers")
public final class NotifierLs implements ShellCommand {

    private static final List<Column<NotifierStatus>> COLUMNS = List.of(
            Column.of("NAME", "Name", NotifierStatus::name),
            Column.of("TYPE", "Type", NotifierStatus::type),
            Column.of("STACK", "Stack", NotifierStatus::stack),
            Column.of("STATE", "State", NotifierStatus::state),
            Column.of("QUEUED", "Queued", NotifierStatus::queued),
            Column.of("ERROR", "Error", NotifierStatus::error));

    @Mixin
    private ListOptions options = new ListOptions();

    private final Swarm swarm;

    @Activate
    public NotifierLs(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return Outcome.table(COLUMNS, NotifierStatus.all(swarm.view()), options);
    }
}
