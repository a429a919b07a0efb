package org.skep.shell.commands.user;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.UserKey;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.control.access.UserRules;
import org.skep.control.support.ErrorValues;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code user revoke}. A certificate can name several users, so a revocation applies to all users. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("user revoke")
@Needs(Permission.MANAGE_USERS)
@Command(name = "revoke", description = "Revoke SSH keys and certificates for all users, and end their sessions")
public final class UserRevoke implements ShellCommand {

    @Recorded
    @Parameters(
            paramLabel = "FINGERPRINT",
            description = "Fingerprint from 'ssh-keygen -l'; revokes the key and all its certificates")
    private List<String> fingerprints = List.of();

    @Recorded
    @Option(names = "--serial", paramLabel = "N", description = "Serial number of a certificate; repeatable")
    private List<String> serials = List.of();

    @Recorded
    @Option(
            names = "--authority",
            paramLabel = "FINGERPRINT",
            description = "Authority of the serial numbers (default: the only registered authority)")
    private String authority = "";

    @Option(names = "--undo", description = "Remove the revocations")
    private boolean undo;

    private final UserManagement management;
    private final NodeUsers users;

    @Activate
    public UserRevoke(@Reference UserManagement management, @Reference NodeUsers users) {
        this.management = management;
        this.users = users;
    }

    @Override
    public Outcome run(Session session) {
        List<String> ids = new ArrayList<>(
                fingerprints.stream().map(UserRevoke::checkFingerprint).toList());
        serials.forEach(serial -> ids.add(UserRules.serialId(authority(), parseSerial(serial))));
        if (ids.isEmpty()) {
            throw invalid("there is nothing to revoke", "name a fingerprint, or use --serial");
        }
        return Outcome.each(ids, id -> {
            management.setRevoked(id, !undo, session);
            return Outcome.text(id);
        });
    }

    private String authority() {
        if (!authority.isEmpty()) {
            return checkFingerprint(authority);
        }
        List<String> registered = users.list().stream()
                .flatMap(user -> user.keys().stream())
                .filter(key -> key.options().isAuthority())
                .map(UserKey::fingerprint)
                .distinct()
                .toList();
        if (registered.size() != 1) {
            throw invalid(
                    "cannot revoke a serial number: the users have " + registered.size() + " authorities",
                    "name the authority with --authority; see 'user key ls'");
        }
        return registered.getFirst();
    }

    private static String checkFingerprint(String text) {
        if (!text.matches("SHA256:[A-Za-z0-9+/]{43}")) {
            throw invalid(
                    "'" + ErrorValues.sanitize(text) + "' is not a fingerprint",
                    "use the SHA256:... that 'ssh-keygen -l -f FILE' prints");
        }
        return text;
    }

    private static long parseSerial(String text) {
        if (!text.matches("[1-9][0-9]{0,19}") || new BigInteger(text).bitLength() > Long.SIZE) {
            throw invalid(
                    "cannot revoke the serial number '" + ErrorValues.sanitize(text) + "'",
                    "use a positive number; for a certificate with the default number 0, revoke its key");
        }
        return Long.parseUnsignedLong(text);
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_ARGUMENT", message, hint);
    }
}
