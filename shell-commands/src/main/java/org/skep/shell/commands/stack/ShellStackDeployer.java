package org.skep.shell.commands.stack;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.NodeUsers;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackUser;
import org.skep.control.Control;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.control.StackChangeList;
import org.skep.shell.visit.Lines;
import org.skep.shell.visit.Visitor;

/** Runs the deploys of plug-ins through the shell, so that the shell's checks and the audit log apply. */
@Component(scope = ServiceScope.BUNDLE)
public final class ShellStackDeployer implements StackDeployer {

    static final String BUILD_IF_NEEDED = "--build-if-needed";

    private final String plugin;
    private final Lines shell;
    private final NodeUsers users;
    private final Control control;

    @Activate
    public ShellStackDeployer(
            ComponentContext component,
            @Reference Lines shell,
            @Reference NodeUsers users,
            @Reference Control control) {
        this.plugin = component.getUsingBundle().getSymbolicName();
        this.shell = shell;
        this.users = users;
        this.control = control;
    }

    @Override
    public StackUser userOf(Session session) {
        String name = session.user();
        if (name.equals(UserRules.LOCAL)) {
            return new StackUser(name, "");
        }
        return users.swarmUserId(name)
                .filter(id -> users.isOnlySwarmUser(name))
                .map(id -> new StackUser(name, id))
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.FORBIDDEN,
                        "cannot deploy as user '" + name + "' later, because the user exists only on this node",
                        "log in as a user of the swarm; see \"user ls\""));
    }

    @Override
    public Optional<StackUser> lesserUser(Session session, StackUser owner) {
        String name = session.user();
        boolean lesser = !session.role().includes(role(owner))
                || control.scopeOf(name).isLimited()
                        && !control.scopeOf(owner.name()).isLimited();
        return lesser
                ? Optional.of(users.isOnlySwarmUser(name) ? userOf(session) : new StackUser(name, ""))
                : Optional.empty();
    }

    /** Apart from {@code local}, only {@link #lesserUser} returns a user of one node, who has no ID. */
    private Role role(StackUser user) {
        if (user.id().isEmpty()) {
            return user.name().equals(UserRules.LOCAL) ? Role.ADMIN : Role.OPERATOR;
        }
        return users.swarmUserId(user.name())
                .filter(user.id()::equals)
                .flatMap(id -> users.role(user.name()))
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED,
                        "user '" + user.name() + "', who set up the deploy, was removed from the swarm",
                        "repeat \"stack deploy\" as another user"));
    }

    @Override
    public void authorize(StackUser user, String stack, List<String> secrets) throws InterruptedException {
        Principal principal = new Principal(user.name(), () -> role(user));
        principal.require(Permission.MANAGE_SERVICES, () -> "deploying stack " + stack);
        control.scopeOf(user.name()).require(stack);
        principal.<Void, RuntimeException>run(() -> {
            for (String name : secrets) {
                // The plug-in reads the secret by its name, so a match of an ID is another secret.
                if (!control.secrets()
                        .get(name)
                        .getSpec()
                        .getAnnotations()
                        .getName()
                        .equals(name)) {
                    throw SkepException.user(
                            ErrorCodes.NOT_FOUND, "no such secret: " + name, "use the secret's name, not its ID");
                }
            }
            return null;
        });
    }

    @Override
    public void deploy(StackUser user, String stack, List<String> flags, InputStream archive, Consumer<String> output)
            throws InterruptedException {
        List<String> words = new ArrayList<>(List.of("stack", "deploy", "--detach", BUILD_IF_NEEDED));
        words.addAll(flags);
        words.addAll(List.of("--", stack, "-"));
        CommandOutput lines = new CommandOutput(output);
        Visitor visitor = new Visitor(user.name(), () -> role(user), plugin, archive, lines, lines, Optional.empty());
        if (shell.run(words, visitor) != 0) {
            throw SkepException.state("DEPLOY_FAILED", lines.errors(), "");
        }
    }

    @Override
    public boolean imageExists(StackUser user, String image) {
        try {
            return new Principal(user.name(), () -> role(user))
                    .get(control::images)
                    .resolve(image, /* useSwarmCredentials= */ true)
                    .isPresent();
        } catch (SkepException e) {
            return false;
        }
    }

    @Override
    public Map<String, String> drift(String stack, long revision) {
        RollbackStackRequest request = RollbackStackRequest.newBuilder()
                .setStack(stack)
                .setRevision(revision)
                .setDryRun(true)
                .build();
        return StackDrift.of(control.withDefault(Principal.DAEMON)
                .leader()
                .list(leader -> leader.rollbackStack(request), StackChangeList::getChangesList));
    }
}
