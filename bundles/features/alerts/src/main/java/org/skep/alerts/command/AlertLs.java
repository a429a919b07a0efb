package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.AlertStatus;
import org.skep.api.command.Column;
import org.skep.api.command.ColumnFilter;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Requires;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.swarm.Swarm;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code alert ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"alert ls", "alert list"})
@Requires(Role.VIEWER)
@Command(name = "ls", description = "List current alerts")
public final class AlertLs implements ShellCommand, Validatable {

    private static final List<Column<AlertStatus>> COLUMNS = List.of(
            Column.of("NAME", "Name", AlertStatus::name),
            Column.of("STATE", "State", AlertStatus::state),
            Column.of("SEVERITY", "Severity", AlertStatus::severity),
            Column.of("SINCE", "Since", AlertStatus::since),
            Column.hidden("STACK", "Stack", AlertStatus::stack),
            Column.of("SUMMARY", "Summary", AlertStatus::summary));

    @Mixin
    private ListOptions options = new ListOptions();

    @Mixin
    private ColumnFilter filter = new ColumnFilter();

    private final Swarm swarm;

    @Activate
    public AlertLs(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public void validate() {
        filter.check(COLUMNS);
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return Outcome.table(COLUMNS, filter.apply(COLUMNS, AlertStatus.all(swarm.view(), swarm.now())), options);
    }
}
