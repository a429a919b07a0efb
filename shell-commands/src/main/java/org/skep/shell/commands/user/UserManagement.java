package org.skep.shell.commands.user;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.User;
import org.skep.access.users.UserKey;
import org.skep.access.users.Users;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.Session;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.control.access.UserRules;
import org.skep.daemon.ApiCertificates;
import org.skep.daemon.LocalUserListener;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;
import org.skep.protocol.access.UserLimits;

/**
 * Manages users. A local user exists only on this node, and a swarm user is stored in the cluster state. If both have
 * the same name, a role change or a removal applies to both.
 */
@Component(service = UserManagement.class)
public final class UserManagement {

    @Reference(policy = ReferencePolicy.DYNAMIC)
    private final List<LocalUserListener> listeners = new CopyOnWriteArrayList<>();

    private final Users localUsers;
    private final NodeUsers allUsers;
    private final ApiCertificates certificates;
    private final Control control;
    private final SwarmLifecycle swarm;

    @Activate
    public UserManagement(
            @Reference Users localUsers,
            @Reference NodeUsers allUsers,
            @Reference ApiCertificates certificates,
            @Reference Control control,
            @Reference SwarmLifecycle swarm) {
        this.localUsers = localUsers;
        this.allUsers = allUsers;
        this.certificates = certificates;
        this.control = control;
        this.swarm = swarm;
    }

    void add(
            String name, Role role, List<String> stacks, List<PublicKeyLine> keys, boolean localOnly, Session session) {
        List<UserKey> parsed = keys.stream().map(PublicKeyLine::parse).toList();
        if (!named(name).isEmpty()) {
            throw UserRules.exists(name);
        }
        if (localOnly || swarm.membership().state() == SwarmLifecycle.State.INACTIVE) {
            if (!stacks.isEmpty()) {
                throw localUserHasNoStacks(name);
            }
            addLocal(name, role, keys);
            return;
        }
        // stored() converts a role or a key to its form in the cluster state.
        SwarmUser.Builder user =
                SwarmUser.newBuilder().setRole(UserRules.stored(role)).addAllStacks(stacks);
        parsed.forEach(key -> user.addCredentials(key.stored()));
        try {
            change(name, UserChange.newBuilder().setAdd(user), session);
        } catch (SkepException e) {
            if (!stacks.isEmpty()) {
                throw e;
            }
            switch (e.code()) {
                case ErrorCodes.NOT_A_MANAGER, ErrorCodes.OLDER_MANAGERS -> {
                    addLocal(name, role, keys);
                    warn(session, "'" + name + "' is a local user of this node, because " + e.getMessage());
                }
                case ErrorCodes.NO_LEADER, ErrorCodes.LOCKED ->
                    throw new SkepException(
                            e.kind(),
                            e.code(),
                            "cannot add user '" + name + "' to the swarm: " + e.getMessage(),
                            "\"user add --local\" adds a user to this node only",
                            e);
                default -> throw e;
            }
        }
    }

    private void addLocal(String name, Role role, List<PublicKeyLine> keys) {
        localUsers.add(name, role);
        try {
            keys.forEach(key -> key.addTo(localUsers, name));
        } catch (SkepException e) {
            localUsers.remove(name);
            throw e;
        }
        reportLocalUsers();
    }

    /** The leader checks stored work against the local users that the nodes report. */
    private void reportLocalUsers() {
        listeners.forEach(LocalUserListener::localUsersChanged);
    }

    void setRole(String name, Role role, Session session) {
        for (User user : findByName(name)) {
            if (user.local()) {
                localUsers.setRole(name, role);
                reportLocalUsers();
            } else {
                change(name, UserChange.newBuilder().setSetRole(UserRules.stored(role)), session);
            }
        }
    }

    /** @param stacks empty to remove the limit */
    void setStacks(String name, List<String> stacks, Optional<Role> role, Session session) {
        List<User> users = findByName(name);
        if (swarmUserOrLocal(users).local()) {
            throw localUserHasNoStacks(name);
        }
        UserLimits.Builder limits = UserLimits.newBuilder().addAllStacks(stacks);
        role.map(UserRules::stored).ifPresent(limits::setRole);
        change(name, UserChange.newBuilder().setSetLimits(limits), session);
        if (users.get(0).local()) {
            role.ifPresent(changed -> localUsers.setRole(name, changed));
            reportLocalUsers();
        }
    }

    private static SkepException localUserHasNoStacks(String name) {
        return SkepException.user(
                "INVALID_ARGUMENT",
                "cannot limit '" + name + "' to stacks: only a user of the swarm can be limited",
                "add the user on a manager, without --local");
    }

    void remove(String name, boolean localOnly, Session session) {
        List<User> users = findByName(name);
        if (users.get(0).local()) {
            localUsers.remove(name);
            reportLocalUsers();
        } else if (localOnly) {
            throw SkepException.user(
                    "USER_UNKNOWN", "'" + name + "' is a user of the swarm, not a local user", "omit --local");
        }
        if (!localOnly && !swarmUserOrLocal(users).local()) {
            change(name, UserChange.newBuilder().setRemove(true), session);
        }
    }

    List<UserKey> keys(String name) {
        return findByName(name).stream()
                .flatMap(user -> user.keys().stream())
                .distinct()
                .toList();
    }

    UserKey addKey(String name, PublicKeyLine line, Session session) {
        if (swarmUserOrLocal(findByName(name)).local()) {
            return line.addTo(localUsers, name);
        }
        UserKey key = line.parse();
        change(name, UserChange.newBuilder().setAddCredential(key.stored()), session);
        return key;
    }

    void removeKey(String name, String reference, Session session) {
        String fingerprint = UserKey.select(keys(name), reference, name).fingerprint();
        for (User user : findByName(name)) {
            Optional<UserKey> removed = user.keys().stream()
                    .filter(key -> key.fingerprint().equals(fingerprint))
                    .findFirst();
            if (removed.isEmpty()) {
                continue;
            }
            if (user.local()) {
                localUsers.removeKey(name, fingerprint);
            } else {
                change(
                        name,
                        UserChange.newBuilder()
                                .setRemoveCredential(removed.get().stored().getFingerprint()),
                        session);
            }
        }
    }

    void setRevoked(String keyId, boolean revoked, Session session) {
        UserChange.Builder change = UserChange.newBuilder();
        change("", revoked ? change.setRevokeKey(keyId) : change.setUnrevokeKey(keyId), session);
    }

    /** @return the files for {@code DOCKER_CERT_PATH}, by name */
    Map<String, String> issueCertificate(String name, Session session) {
        if (!swarmUserOrLocal(findByName(name)).local()) {
            return change(name, UserChange.newBuilder().setIssueCertificate(true), session)
                    .getFilesMap();
        }
        ApiCertificates.Issued issued = certificates.issue(name);
        localUsers.addCertificate(name, issued.certificate());
        return issued.files();
    }

    /** Returns the one or two users with this name. The local user comes first. */
    private List<User> findByName(String name) {
        List<User> users = named(name);
        if (users.isEmpty()) {
            throw UserRules.unknown(name);
        }
        return users;
    }

    private List<User> named(String name) {
        return allUsers.list().stream().filter(user -> user.name().equals(name)).toList();
    }

    /** Returns the user that a command with or without {@code --local} addresses. */
    Optional<User> find(String name, boolean localOnly) {
        return named(name).stream().filter(user -> user.local() || !localOnly).reduce((local, ofSwarm) -> ofSwarm);
    }

    boolean hasKey(String name, UserKey key) {
        return keys(name).stream().anyMatch(key::isEquivalent);
    }

    /** Returns the swarm user if there is one, and otherwise the local user. */
    private static User swarmUserOrLocal(List<User> users) {
        return users.getLast();
    }

    private UserChangeResult change(String name, UserChange.Builder change, Session session) {
        UserChangeResult result = control.leader()
                .call(leader -> leader.changeUser(change.setName(name).build()));
        result.getWarningsList().forEach(warning -> warn(session, warning));
        return result;
    }

    private static void warn(Session session, String warning) {
        session.err().println("Warning: " + warning);
    }
}
