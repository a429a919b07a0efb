package org.skep.shell.commands.user;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.Confirmation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code user rm NAME...}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName({"user rm", "user remove"})
@Needs(Permission.MANAGE_USERS)
@Command(name = "rm", description = "Remove one or more users and their keys")
public final class UserRm implements ShellCommand {

    @Option(names = "--local", description = "Remove only the local user of this node")
    private boolean local;

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "User names", completionCandidates = UserNames.class)
    private List<String> names;

    @Mixin
    private IfExistsOption ifExists = new IfExistsOption();

    private final UserManagement users;

    @Activate
    public UserRm(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        if (names.contains(session.user())) {
            new Confirmation(session).requireAtPrompt("This removes your own user. You cannot log in again.");
        }
        return Outcome.each(
                ifExists.select(names, name -> users.find(name, local).isPresent()), name -> {
                    users.remove(name, local, session);
                    return Outcome.text(name);
                });
    }
}
