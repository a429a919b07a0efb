package org.skep.control.access;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.api.util.Sha256;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Node;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserCredential;
import org.skep.protocol.access.UserRole;

/** Validation, errors and role conversions that local users and swarm users share. */
public final class UserRules {

    /** The user of the daemon's own client and sockets; always an admin. */
    public static final String LOCAL = "local";

    /** The type of a credential that is a certificate. */
    public static final String CERTIFICATE = "x509";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,31}");

    private static final Pattern STACK_PATTERN = Pattern.compile("[A-Za-z0-9*][A-Za-z0-9_.*-]{0,62}");
    private static final int MAX_STACK_PATTERNS = 100;

    private UserRules() {}

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Checks the name of a new user. */
    public static void checkName(String name) {
        if (name.equals(LOCAL)) {
            throw SkepException.user(
                    "USER_NAME_TAKEN", "the user name 'local' is reserved for the daemon's own client", "");
        }
        if (!isName(name)) {
            throw SkepException.user(
                    "USER_NAME_INVALID",
                    "'" + name + "' is not a valid user name",
                    "letters, digits, '_', '.' and '-', at most 32, starting with a letter, digit or '_'");
        }
    }

    /** Returns the error for a user that does not exist. */
    public static SkepException unknown(String name) {
        return SkepException.user("USER_UNKNOWN", "there is no user '" + name + "'", "see 'user ls'");
    }

    /** Returns the error for a user name that is taken. */
    public static SkepException exists(String name) {
        return SkepException.user("USER_NAME_TAKEN", "user '" + name + "' already exists", "");
    }

    public static SkepException keyExists(String name, String fingerprint) {
        return SkepException.user("KEY_EXISTS", "user '" + name + "' already has the key " + fingerprint, "");
    }

    public static UserCredential credential(X509Certificate certificate) {
        try {
            byte[] digest = Sha256.of(certificate.getEncoded());
            return UserCredential.newBuilder()
                    .setType(CERTIFICATE)
                    .setFingerprint(
                            "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(digest))
                    .setComment("until "
                            + LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC))
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Checks the stacks to which a user with this role is limited. */
    public static void checkStacks(String name, Role role, List<String> patterns) {
        if (role == Role.ADMIN && !patterns.isEmpty()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "user '" + name + "' cannot be an admin and be limited to stacks",
                    "use the role operator or viewer, or remove the limit with --all-stacks");
        }
        if (patterns.size() > MAX_STACK_PATTERNS) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "user '" + name + "' has more than " + MAX_STACK_PATTERNS + " patterns of stacks",
                    "use '*' to match several stacks");
        }
        for (String pattern : patterns) {
            if (!STACK_PATTERN.matcher(pattern).matches()) {
                throw SkepException.user(
                        "INVALID_ARGUMENT",
                        "'" + pattern.replaceAll("\\p{Cntrl}", "?") + "' is not a valid pattern of stacks",
                        "at most 63 letters, digits, '_', '.', '-' and '*'; repeat --stack for several patterns");
            }
        }
    }

    /** Returns the stacks of the swarm user with this name. The limit also applies to a local user of the same name. */
    public static StackScope scope(SwarmAccess access, String name) {
        return find(access, name)
                .map(user -> new StackScope(user.getStacksList()))
                .orElse(StackScope.ALL);
    }

    /** Returns the entry that revokes the SSH certificate with this serial number. */
    public static String serialId(String authorityFingerprint, long serial) {
        return authorityFingerprint + " serial " + Long.toUnsignedString(serial);
    }

    public static boolean isRevoked(SwarmAccess access, List<String> keyIds) {
        return keyIds.stream().anyMatch(access.getRevokedKeysList()::contains);
    }

    /** Returns the fingerprint without the key's options. */
    public static String fingerprint(String stored) {
        return stored.split(" ", 2)[0];
    }

    /**
     * Returns the role that a local user has now, as the nodes report it; empty if the user was removed.
     *
     * @param id empty for work that was stored without an ID
     */
    public static Optional<Role> localRole(Collection<Node> nodes, String name, String id) {
        if (name.equals(LOCAL) || FeatureLevel.common(nodes) < FeatureLevel.RECORDED_FACTS) {
            return Optional.of(Role.ADMIN);
        }
        return nodes.stream()
                .flatMap(node -> node.getDescription().getLocalUsersList().stream())
                .filter(user -> user.getName().equals(name)
                        && (id.isEmpty() || user.getId().equals(id)))
                .map(user -> role(user.getRole()))
                .reduce(UserRules::lower);
    }

    public static Stream<SwarmUser> all(SwarmAccess access) {
        return Stream.concat(access.getLimitedUsersList().stream(), access.getUsersList().stream());
    }

    public static Optional<SwarmUser> find(SwarmAccess access, String name) {
        return all(access).filter(user -> user.getName().equals(name)).findFirst();
    }

    /** Converts a stored role. An unknown role from a newer Skep version counts as the lowest role. */
    public static Role role(UserRole role) {
        return switch (role) {
            case USER_ROLE_ADMIN -> Role.ADMIN;
            case USER_ROLE_OPERATOR -> Role.OPERATOR;
            case USER_ROLE_VIEWER, UNRECOGNIZED -> Role.VIEWER;
        };
    }

    /** Converts a role to its stored form. */
    public static UserRole stored(Role role) {
        return switch (role) {
            case ADMIN -> UserRole.USER_ROLE_ADMIN;
            case OPERATOR -> UserRole.USER_ROLE_OPERATOR;
            case VIEWER -> UserRole.USER_ROLE_VIEWER;
        };
    }

    public static Role lower(Role one, Role other) {
        return one.includes(other) ? other : one;
    }
}
