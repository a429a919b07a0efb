package org.skep.shell.commands.user;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.UserKey;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.command.support.Confirmation;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code user key rm NAME FINGERPRINT...}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"user key rm", "user key remove"})
@Needs(Permission.MANAGE_USERS)
@Command(name = "rm", description = "Remove one or more keys from a user")
public final class UserKeyRm implements ShellCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "User name", completionCandidates = UserNames.class)
    private String name;

    @Recorded
    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FINGERPRINT",
            description = "Fingerprint as listed by 'user key ls', or the key's comment")
    private List<String> keys;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final UserManagement users;

    @Activate
    public UserKeyRm(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (name.equals(session.user())) {
            new Confirmation(session).requireAtPrompt("This removes your own key. You need another key to log in.");
        }
        return Outcome.each(ifExists.select(keys, this::exists), key -> {
            users.removeKey(name, key, session);
            return Outcome.text(key);
        });
    }

    /** An unknown user is an error, because a mistyped name would leave the key valid. */
    private boolean exists(String key) {
        try {
            UserKey.select(users.keys(name), key, name);
            return true;
        } catch (SkepException e) {
            if (e.code().equals("KEY_UNKNOWN")) {
                return false;
            }
            throw e;
        }
    }
}
