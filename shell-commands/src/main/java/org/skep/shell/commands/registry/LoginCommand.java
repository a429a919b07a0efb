package org.skep.shell.commands.registry;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.TextFile;
import org.skep.template.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code login}: stores the swarm's credentials for a registry. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("login")
@Needs(Permission.USE_REGISTRIES)
@Command(
        name = "login",
        description = {
            "Log the swarm in to a registry",
            "Services created with --with-registry-auth use the login. A new login also applies"
                    + " to existing services."
        })
public final class LoginCommand implements ShellCommand, Validatable {

    private static final int MAX_PASSWORD_LENGTH = 64 * 1024;

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVER",
            description = "Registry host (default: the registry for image names without a host)")
    private String server = "";

    @Option(
            names = {"-u", "--username"},
            paramLabel = "USER",
            description = "User name; prompted for on a terminal")
    private String user = "";

    @Option(names = "--password-stdin", description = "Read the password from standard input")
    private boolean passwordStdin;

    @Secret
    @Option(
            names = {"-p", "--password"},
            hidden = true,
            paramLabel = "PASSWORD",
            description = "Not accepted; use --password-stdin")
    private List<String> passwordArguments = List.of();

    private final Control control;
    private CommandSpec command;

    @Activate
    public LoginCommand(@Reference Control control) {
        this.control = control;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
    }

    @Override
    public void validate() {
        if (!passwordArguments.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(),
                    "--password is not accepted: enter the password at the prompt, or use --password-stdin");
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        RegistryName registry = RegistryName.of(server);
        RegistryCredentials credentials =
                new RegistryCredentials(registry.server(), readUser(session), readPassword(session), "");
        Optional<RegistryCredentials> verified = control.images().verify(credentials);
        control.registries().login(registry.key(), toAuthJson(verified.orElse(credentials)));
        if (verified.isEmpty()) {
            session.err()
                    .println("warning: the login was not verified: this node's runtime does not support registries");
        }
        return Outcome.text("Login Succeeded");
    }

    private String readUser(Session session) throws InterruptedException {
        // Prompt for the user name only if the session is interactive (typed).
        String name = user.isEmpty() && !passwordStdin && session.typed() ? session.ask("Username: ") : user;
        if (name.isEmpty()) {
            throw new ParameterException(command.commandLine(), "missing: --username");
        }
        return name;
    }

    private String readPassword(Session session) throws InterruptedException {
        String password = passwordStdin
                ? String.join("\n", TextFile.hiddenLines(session, "-", MAX_PASSWORD_LENGTH))
                : session.secret("Password: ");
        if (password.isEmpty()) {
            throw SkepException.user("PASSWORD_MISSING", "the password is empty", "");
        }
        return password;
    }

    /** Encodes the credentials in the format of the X-Registry-Auth header. */
    private static String toAuthJson(RegistryCredentials credentials) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (credentials.identityToken().isEmpty()) {
            fields.put("username", credentials.user());
            fields.put("password", credentials.password());
        } else {
            fields.put("identitytoken", credentials.identityToken());
        }
        fields.put("serveraddress", credentials.server());
        return Json.compact(fields);
    }
}
