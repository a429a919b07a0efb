package org.skep.shell.commands.user;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.command.support.Confirmation;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code user update NAME}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user update")
@Needs(Permission.MANAGE_USERS)
@Command(name = "update", description = "Change a user's role or stacks")
public final class UserUpdate implements ShellCommand, Validatable {

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Role: viewer, operator or admin",
            converter = RoleConverter.class,
            completionCandidates = RoleConverter.RoleCandidates.class)
    private Role role;

    @Recorded
    @Option(
            names = "--stack",
            paramLabel = "PATTERN",
            description = "Replace the stacks to which the user is limited; can be repeated")
    private List<String> stacks = List.of();

    @Option(names = "--all-stacks", description = "Remove the user's limit to stacks")
    private boolean allStacks;

    @Parameters(paramLabel = "NAME", description = "User name", completionCandidates = UserNames.class)
    private String name;

    private final UserManagement users;

    @Activate
    public UserUpdate(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public void validate() {
        if (allStacks && !stacks.isEmpty()) {
            throw SkepException.user("INVALID_ARGUMENT", "--stack cannot be combined with --all-stacks", "");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (name.equals(session.user()) && (!stacks.isEmpty() || role != null && role != Role.ADMIN)) {
            new Confirmation(session).requireAtPrompt("This reduces your own rights. Only another admin can undo it.");
        }
        if (allStacks || !stacks.isEmpty()) {
            users.setStacks(name, stacks, Optional.ofNullable(role), session);
        } else if (role != null) {
            users.setRole(name, role, session);
        } else {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "nothing to change for user '" + name + "'",
                    "specify --role, --stack or --all-stacks");
        }
        return Outcome.text(name);
    }
}
