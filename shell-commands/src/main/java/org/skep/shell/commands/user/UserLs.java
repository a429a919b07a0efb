package org.skep.shell.commands.user;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.User;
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

/** {@code user ls}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"user ls", "user list"})
@Needs(Permission.MANAGE_USERS)
@Command(name = "ls", description = "List the users of the swarm and the local users of this node")
public final class UserLs implements ShellCommand {

    private static final List<Column<User>> COLUMNS = List.of(
            Column.of("NAME", "Name", User::name),
            Column.of("ROLE", "Role", user -> RoleConverter.toName(user.role())),
            Column.of("KEYS", "Keys", user -> user.keys().size()),
            Column.of("SCOPE", "Scope", user -> user.local() ? "local" : "swarm"),
            Column.of("STACKS", "Stacks", user -> String.join(",", user.scope().patterns())));

    @Mixin
    private ListOptions options = new ListOptions();

    private final NodeUsers users;

    @Activate
    public UserLs(@Reference NodeUsers users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.table(COLUMNS, users.list(), options);
    }
}
