package org.skep.shell.commands.user;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.stack.StackSource;
import org.skep.command.support.Confirmation;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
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

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<StackSource> sources = new CopyOnWriteArrayList<>();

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
        Map<String, List<String>> stacks = new HashMap<>();
        for (String name : names) {
            stacks.put(name, sourcedStacks(name));
        }
        return Outcome.each(
                ifExists.select(names, name -> users.find(name, local).isPresent()), name -> {
                    users.remove(name, local, session);
                    stacks.get(name).forEach(stack -> warn(stack, session));
                    return Outcome.text(name);
                });
    }

    private static void warn(String stack, Session session) {
        session.err()
                .println("Warning: stack " + stack + " gets no more deploys from its source"
                        + " until another user repeats \"stack deploy\"");
    }

    private List<String> sourcedStacks(String name) throws InterruptedException {
        List<String> stacks = new ArrayList<>();
        if (users.find(name, local).filter(user -> !user.local()).isPresent()) {
            for (StackSource source : sources) {
                stacks.addAll(source.stacksOf(name));
            }
        }
        return stacks;
    }
}
