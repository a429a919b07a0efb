package org.skep.shell.commands.user;

import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StandardInput;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code user key add NAME KEY}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user key add")
@Needs(Permission.MANAGE_USERS)
@Command(name = "add", description = "Add a public key to a user")
@StandardInput(StandardInput.Kind.SECRET)
public final class UserKeyAdd implements ShellCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "User name", completionCandidates = UserNames.class)
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "KEY|FILE|-",
            description = "Public key, or a file with one key per line")
    private List<String> keyArguments;

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final UserManagement users;

    @Activate
    public UserKeyAdd(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        return Outcome.each(
                PublicKeyLine.read(keyArguments, session),
                line -> Outcome.text(ifNotExists
                        .existing(() -> Optional.of(line.parse()).filter(key -> users.hasKey(name, key)))
                        .orElseGet(() -> users.addKey(name, line, session))
                        .fingerprint()));
    }
}
