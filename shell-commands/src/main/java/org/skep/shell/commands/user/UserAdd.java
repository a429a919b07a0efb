package org.skep.shell.commands.user;

import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.User;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StandardInput;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code user add NAME}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user add")
@Needs(Permission.MANAGE_USERS)
@Command(
        name = "add",
        description = {"Add a user to the swarm", "Users log in with a public key."})
@StandardInput(StandardInput.Kind.SECRET)
public final class UserAdd implements ShellCommand {

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Role: viewer, operator or admin (default viewer)",
            converter = RoleConverter.class,
            completionCandidates = RoleConverter.RoleCandidates.class)
    private Role role = Role.VIEWER;

    @Option(names = "--key", paramLabel = "KEY|FILE|-", description = "Public key, or a file with one key per line")
    private List<String> keys = List.of();

    @Recorded
    @Option(
            names = "--stack",
            paramLabel = "PATTERN",
            description = "Limit the user to these stacks, such as shop or 'shop*'; can be repeated")
    private List<String> stacks = List.of();

    @Option(names = "--local", description = "Add the user to this node only, not to the swarm")
    private boolean local;

    @Recorded
    @Parameters(paramLabel = "NAME", description = "User name")
    private String name;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final UserManagement users;

    @Activate
    public UserAdd(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        // Read all keys before changing anything.
        List<PublicKeyLine> keyLines = keys.stream()
                .flatMap(key -> PublicKeyLine.read(List.of(key), session).stream())
                .toList();
        ifNotExists
                .existing(() -> users.find(name, false))
                .ifPresentOrElse(
                        user -> differences(user, keyLines)
                                .warn(session, "user " + name, "see \"user update\" and \"user key add\""),
                        () -> users.add(name, role, stacks, keyLines, local, session));
        return Outcome.text(name);
    }

    /** Further keys are no difference, because a script may add them later. */
    private Differences differences(User user, List<PublicKeyLine> keyLines) {
        return Differences.NONE
                .compare("--role", user.role(), role)
                .compare("--stack", Set.copyOf(user.scope().patterns()), Set.copyOf(stacks))
                .addIf("--key", !keyLines.stream().allMatch(line -> users.hasKey(name, line.parse())))
                .addIf("--local", local && users.find(name, true).isEmpty());
    }
}
