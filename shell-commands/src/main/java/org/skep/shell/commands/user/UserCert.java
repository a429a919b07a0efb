package org.skep.shell.commands.user;

import java.util.Map;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.shell.commands.TextArchive;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code user cert NAME}: issues a client certificate. The private key is written to the output and not stored. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user cert")
@Needs(Permission.MANAGE_USERS)
@Command(
        name = "cert",
        description = {
            "Issue a TLS client certificate for the Docker API",
            "Writes a tar archive with ca.pem, cert.pem and key.pem to standard output."
        })
public final class UserCert implements ShellCommand {

    @Parameters(paramLabel = "NAME", description = "User name", completionCandidates = UserNames.class)
    private String name;

    private final UserManagement users;

    @Activate
    public UserCert(@Reference UserManagement users) {
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        if (session.screen().isPresent()) {
            throw SkepException.user(
                    "NOT_FOR_TERMINALS",
                    "refusing to write a tar archive with a private key to a terminal",
                    "extract it into a directory for DOCKER_CERT_PATH: skep user cert " + name + " | tar xC DIR");
        }
        Map<String, String> files = users.issueCertificate(name, session);
        session.out().writeBytes(TextArchive.of(new TreeMap<>(files)));
        session.out().flush();
        return Outcome.done();
    }
}
