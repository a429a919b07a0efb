package org.skep.shell.commands.user;

import java.util.List;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.NodeUsers;
import org.skep.api.command.Column;
import org.skep.api.command.CommandName;
import org.skep.api.command.ListOptions;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code user revocations}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user revocations")
@Needs(Permission.MANAGE_USERS)
@Command(name = "revocations", description = "List the revoked SSH keys and certificates")
public final class UserRevocations implements ShellCommand {

    private static final List<Column<String>> COLUMNS = List.of(Column.of("REVOKED", "Revoked", Function.identity()));

    @Mixin
    private ListOptions options = new ListOptions();

    private final NodeUsers users;

    @Activate
    public UserRevocations(@Reference NodeUsers users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.table(COLUMNS, users.revokedKeys(), options);
    }
}
