package org.skep.alerts.command;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.alerts.state.Silence;
import org.skep.alerts.text.Texts;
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

/** {@code alert silences}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("alert silences")
@Requires(Role.VIEWER)
@Command(name = "silences", description = "List active silences")
public final class AlertSilences implements ShellCommand {

    private static final List<Column<Silence>> COLUMNS = List.of(
            Column.of("PATTERN", "Pattern", Silence::pattern),
            Column.of("UNTIL", "Until", silence -> Texts.time(silence.until())),
            Column.of("USER", "User", Silence::user),
            Column.of("COMMENT", "Comment", Silence::comment));

    @Mixin
    private ListOptions options = new ListOptions();

    private final Swarm swarm;

    @Activate
    public AlertSilences(@Reference Swarm swarm) {
        this.swarm = swarm;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        return Outcome.table(COLUMNS, Silence.active(swarm.view(), swarm.now()), options);
    }
}
