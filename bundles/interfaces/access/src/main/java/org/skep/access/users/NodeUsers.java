package org.skep.access.users;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.access.keys.JdkEd25519;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.api.file.IoReasons;
import org.skep.control.access.UserRules;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserCredential;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All users who may log in to this node: the node's local users and the swarm's users. If a local user and a swarm user
 * have the same name, the client's key or certificate selects the user. If both users have that key or certificate, the
 * local user takes precedence.
 */
@Component(service = {NodeUsers.class, UserScopes.class})
public final class NodeUsers implements UserScopes {

    private static final Logger LOG = LoggerFactory.getLogger(NodeUsers.class);

    private final FileUsers local;

    @Activate
    public NodeUsers(@Reference FileUsers local) {
        this.local = local;
        // Plug-ins that act for users can use MINA from now on, which may be before the SSH server starts.
        JdkEd25519.install();
    }

    /** Sorted by name. */
    public List<User> list() {
        Stream<User> swarm = UserRules.all(swarm()).map(NodeUsers::toUser);
        return Stream.concat(local.list().stream(), swarm)
                .sorted(Comparator.comparing(User::name))
                .toList();
    }

    private static User toUser(SwarmUser user) {
        return new User(
                user.getName(),
                UserRules.role(user.getRole()),
                user.getCredentialsList().stream().map(UserKey::of).toList(),
                false,
                new StackScope(user.getStacksList()));
    }

    /** Returns the logins that a key with this fingerprint can open, with the local user's logins first. */
    public List<Login> logins(String name, String fingerprint) {
        return List.copyOf(roles(name, fingerprint).keySet());
    }

    /** Returns the user's current role; empty if the user or the key was removed, or the key is no longer valid. */
    public Optional<Role> role(Login login) {
        if (login.user().equals(FileUsers.LOCAL)) {
            return Optional.of(Role.ADMIN);
        }
        return Optional.ofNullable(roles(login.user(), login.fingerprint())
                        .get(login.withCertificate(List.of(), Optional.empty())))
                .filter(role -> !isRevoked(login)
                        && login.expiresAt().map(Instant.now()::isBefore).orElse(true));
    }

    public List<String> revokedKeys() {
        return swarm().getRevokedKeysList();
    }

    public boolean isRevoked(Login login) {
        return UserRules.isRevoked(swarm(), login.keyIds());
    }

    /** @throws SkepException {@code USER_REMOVED} if {@link #role(Login)} is empty */
    public Role requireRole(Login login) {
        return role(login)
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED,
                        "user '" + login.user() + "' may not use this node with this key",
                        "the user or the key was removed or revoked, or the certificate has expired; log in again"));
    }

    private Map<Login, Role> roles(String name, String fingerprint) {
        Map<Login, Role> roles = new LinkedHashMap<>();
        local.find(name)
                .ifPresent(user -> user.keys().stream()
                        .filter(key -> key.fingerprint().equals(fingerprint))
                        .forEach(key -> roles.put(Login.of(user, key, local.loginId(name, fingerprint)), user.role())));
        UserRules.find(swarm(), name).ifPresent(stored -> {
            User user = toUser(stored);
            for (UserCredential credential : stored.getCredentialsList()) {
                UserKey key = UserKey.of(credential);
                if (key.fingerprint().equals(fingerprint)) {
                    roles.put(Login.of(user, key, stored.getId() + "/" + credential.getId()), user.role());
                }
            }
        });
        return roles;
    }

    /** @return the user's role, or empty if the certificate has expired, or does not belong to the user */
    public Optional<Role> role(String name, X509Certificate certificate) {
        if (certificate.getNotAfter().toInstant().isBefore(Instant.now())) {
            return Optional.empty();
        }
        return local.accepts(name, certificate)
                ? local.role(name)
                : swarmRole(name, UserRules.credential(certificate).getFingerprint());
    }

    /** Like {@link Login#swarmKeyIds}, for a client certificate. */
    public List<String> swarmKeyIds(String name, X509Certificate certificate) {
        return local.accepts(name, certificate)
                ? List.of()
                : List.of(UserRules.credential(certificate).getFingerprint());
    }

    /**
     * Returns the role for stored work, which has no key. If two users have that name, the lower role applies.
     */
    public Optional<Role> role(String name) {
        return Stream.of(local.role(name), UserRules.find(swarm(), name).map(user -> UserRules.role(user.getRole())))
                .flatMap(Optional::stream)
                .reduce(UserRules::lower);
    }

    /** Returns the ID that distinguishes a swarm user from earlier users with the same name. */
    public Optional<String> swarmUserId(String name) {
        return UserRules.find(swarm(), name).map(user -> user.getId());
    }

    @Override
    public StackScope scopeOf(String name) {
        return name.equals(FileUsers.LOCAL) ? StackScope.ALL : UserRules.scope(swarm(), name);
    }

    /** Whether the name belongs to a swarm user, and to no local user of this node. */
    public boolean isOnlySwarmUser(String name) {
        return local.role(name).isEmpty() && UserRules.find(swarm(), name).isPresent();
    }

    /**
     * Returns the name of the user's history file. For a swarm user, the name includes the user ID, so that a new user
     * does not inherit the history of a removed user with the same name.
     */
    public String historyName(String name, String fingerprint) {
        return UserRules.find(swarm(), name)
                .filter(user -> !local.accepts(name, fingerprint))
                .map(user -> name + "@" + user.getId())
                .orElse(name);
    }

    private Optional<Role> swarmRole(String name, String fingerprint) {
        return UserRules.find(swarm(), name)
                .filter(user -> user.getCredentialsList().stream()
                        .anyMatch(credential -> credential.getFingerprint().equals(fingerprint)))
                .map(user -> UserRules.role(user.getRole()));
    }

    private SwarmAccess swarm() {
        try {
            return local.files().readSwarm().getAccess();
        } catch (IOException e) {
            LOG.warn(
                    "only local users can log in: cannot read {}: {}",
                    local.files().swarmFile(),
                    IoReasons.of(e));
            return SwarmAccess.getDefaultInstance();
        }
    }
}
