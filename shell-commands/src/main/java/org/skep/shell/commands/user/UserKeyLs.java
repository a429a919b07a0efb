package org.skep.shell.commands.user;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.UserKey;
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
import picocli.CommandLine.Parameters;

/** {@code user key ls NAME}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"user key ls", "user key list"})
@Needs(Permission.MANAGE_USERS)
@Command(name = "ls", description = "List a user's keys")
public final class UserKeyLs implements ShellCommand {

    private static final List<Column<UserKey>> COLUMNS = List.of(
            Column.of("FINGERPRINT", "Fingerprint", UserKey::fingerprint),
            Column.of("TYPE", "Type", UserKey::type),
            Column.of("COMMENT", "Comment", UserKey::comment),
            Column.of("OPTIONS", "Options", key -> key.options().toString()));

    @Mixin
    private ListOptions options = new ListOptions();

    @Parameters(paramLabel = "NAME", description = "User name", completionCandidates = UserNames.class)
    private String name;

    private final UserManagement users;

    @Activate
    public UserKeyLs(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.table(COLUMNS, users.keys(name), options);
    }
}
