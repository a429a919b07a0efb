package org.skep.control.server.cluster;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.control.access.UserRules;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.NodeFanOut;
import org.skep.control.server.volume.BackupRights;
import org.skep.control.support.ControlErrors;
import org.skep.control.support.ErrorValues;
import org.skep.daemon.ApiCertificates;
import org.skep.pki.UserCertificates;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.Cluster;
import org.skep.protocol.Ids;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.access.AccessAnswer;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;
import org.skep.protocol.access.UserCredential;
import org.skep.protocol.access.UserLimits;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.revision.StackRelease;
import org.skep.rules.Revisions;
import org.skep.rules.StockEngine;
import org.skep.store.View;

/** Serves the Control API call that changes swarm users, and distributes the change to the nodes. */
@Component
public record UserOperations(ManagerStore store, Clock clock) implements ControlMethods {

    /**
     * Limits the size of all users and keys, because they are part of the cluster object and are sent to every node in
     * one message.
     */
    private static final int MAX_BYTES = 1 << 20;

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

    @Activate
    public UserOperations(@Reference ManagerStore store) {
        this(store, Clock.systemUTC());
    }

    @Override
    public void register(MethodBindings api) {
        api.addUnary(ControlGrpc.getChangeUserMethod(), this::change);
    }

    private UserChangeResult change(UserChange change) {
        UserChangeResult.Builder result = store.update(tx -> {
            Cluster cluster = ClusterOperations.cluster(tx);
            UserChangeResult.Builder response = UserChangeResult.newBuilder();
            SwarmAccess access = change.hasRevokeKey() || change.hasUnrevokeKey()
                    ? withRevocation(change, cluster.getAccess())
                    : apply(change, cluster.getAccess(), response);
            if (access.getSerializedSize() > MAX_BYTES) {
                throw SkepException.user(
                        "TOO_LARGE",
                        "the users of the swarm and their keys would exceed 1 MiB",
                        "remove users, keys or expired certificates first");
            }
            if (change.hasRemove()) {
                response.addAllWarnings(stoppedWork(
                        tx,
                        UserRules.find(cluster.getAccess(), change.getName())
                                .orElseThrow()
                                .getId()));
            }
            tx.update(cluster.toBuilder().setAccess(access).build());
            return response;
        });
        return result.addAllWarnings(distribute(change.getName())).build();
    }

    /** Describes the stored work that has the rights of a user. */
    private static List<String> stoppedWork(View view, String userId) {
        Stream<String> backups = view.volumes().all().stream()
                .flatMap(volume -> new BackupRights(view, volume).describeSettingsOf(userId).stream());
        Stream<String> releases = view.revisions().all().stream()
                .filter(revision -> revision.getRecord().getUserId().equals(userId)
                        && revision.getRelease().getResult() == StackRelease.Result.IN_PROGRESS)
                .map(revision -> "the unfinished release of stack " + Revisions.stackOf(revision)
                        + " cannot be rolled back automatically");
        return Stream.concat(backups, releases).sorted().toList();
    }

    private static SwarmAccess withRevocation(UserChange change, SwarmAccess before) {
        Set<String> revoked = new TreeSet<>(before.getRevokedKeysList());
        if (change.hasRevokeKey()) {
            revoked.add(change.getRevokeKey());
        } else if (!revoked.remove(change.getUnrevokeKey())) {
            throw SkepException.user(
                    "KEY_UNKNOWN",
                    ErrorValues.sanitize(change.getUnrevokeKey()) + " is not revoked",
                    "see 'user revocations'");
        }
        return before.toBuilder().clearRevokedKeys().addAllRevokedKeys(revoked).build();
    }

    private SwarmAccess apply(UserChange change, SwarmAccess before, UserChangeResult.Builder result) {
        String userName = change.getName();
        Optional<SwarmUser> existingUser = UserRules.find(before, userName);
        if (change.hasAdd()) {
            UserRules.checkName(userName);
            if (existingUser.isPresent()) {
                throw UserRules.exists(userName);
            }
        } else if (existingUser.isEmpty()) {
            throw UserRules.unknown(userName);
        }
        SwarmAccess.Builder access = before.toBuilder();
        SwarmUser.Builder user = existingUser
                .map(SwarmUser::toBuilder)
                .orElseGet(() -> SwarmUser.newBuilder().setId(Ids.random()).setName(userName));
        switch (change.getChangeCase()) {
            case ADD -> {
                user.setRole(change.getAdd().getRole())
                        .addAllStacks(change.getAdd().getStacksList());
                change.getAdd().getCredentialsList().forEach(credential -> addCredential(user, credential));
            }
            case SET_ROLE -> user.setRole(change.getSetRole());
            case SET_LIMITS -> {
                UserLimits limits = change.getSetLimits();
                user.setRole(limits.hasRole() ? limits.getRole() : user.getRole())
                        .clearStacks()
                        .addAllStacks(limits.getStacksList());
            }
            case ADD_CREDENTIAL -> addCredential(user, change.getAddCredential());
            case REMOVE_CREDENTIAL -> removeCredential(user, change.getRemoveCredential());
            case ISSUE_CERTIFICATE -> {
                ApiCertificates.Issued issued = UserCertificates.issue(access, userName, clock.instant());
                addCredential(user, UserRules.credential(issued.certificate()));
                result.putAllFiles(issued.files());
            }
            case REMOVE -> {}
            case REVOKE_KEY, UNREVOKE_KEY, CHANGE_NOT_SET ->
                throw ControlErrors.notSupported("this change of a user", "upgrade all managers");
        }
        UserRules.checkStacks(userName, UserRules.role(user.getRole()), user.getStacksList());
        Stream<SwarmUser> others =
                UserRules.all(before).filter(other -> !other.getName().equals(userName));
        Stream<SwarmUser> all = change.hasRemove() ? others : Stream.concat(others, Stream.of(user.build()));
        Map<Boolean, List<SwarmUser>> byLimit = all.sorted(Comparator.comparing(SwarmUser::getName))
                .collect(Collectors.partitioningBy(each -> each.getStacksCount() > 0));
        return access.clearUsers()
                .addAllUsers(byLimit.get(false))
                .clearLimitedUsers()
                .addAllLimitedUsers(byLimit.get(true))
                .build();
    }

    private static void addCredential(SwarmUser.Builder user, UserCredential credential) {
        if (indexOf(user, credential.getFingerprint()) >= 0) {
            throw UserRules.keyExists(user.getName(), UserRules.fingerprint(credential.getFingerprint()));
        }
        user.addCredentials(credential.toBuilder().setId(Ids.random()));
    }

    private static void removeCredential(SwarmUser.Builder user, String fingerprint) {
        int index = indexOf(user, fingerprint);
        if (index < 0) {
            throw SkepException.user(
                    "KEY_UNKNOWN",
                    "user '" + user.getName() + "' has no key '" + ErrorValues.sanitize(fingerprint) + "'",
                    "see 'user key ls " + user.getName() + "'");
        }
        user.removeCredentials(index);
    }

    private static int indexOf(SwarmUser.Builder user, String fingerprint) {
        return user.getCredentialsList().stream()
                .map(credential -> UserRules.fingerprint(credential.getFingerprint()))
                .toList()
                .indexOf(UserRules.fingerprint(fingerprint));
    }

    /**
     * Sends the users to all nodes and waits for confirmation, so that an added or removed key is in effect when the
     * command ends. A node that misses this request receives the users later, with its assignments.
     */
    private List<String> distribute(String userName) {
        View view = store.localView();
        List<String> warnings = new ArrayList<>();
        List<Node> reachable = new ArrayList<>();
        for (Node node : view.nodes().all()) {
            if (!node.hasDescription()) {
                // The node is still joining, and receives the users with its first assignments.
                continue;
            }
            if (StockEngine.runsOn(node)) {
                warnings.add("node " + Names.of(node) + " has no users: it runs dockerd instead of skepd");
            } else if (node.getStatus().getState() == NodeStatus.State.DOWN) {
                warnings.add(pendingWarning("node " + Names.of(node) + " is down"));
            } else {
                reachable.add(node);
            }
        }
        ReachRequest request = ReachRequest.newBuilder()
                .setAccess(AccessFiles.of(ClusterOperations.cluster(view)))
                .build();
        try {
            new NodeFanOut<List<String>>(
                            store.broker(),
                            request,
                            (node, response) -> warnings(node, response.getAccess(), userName),
                            reason -> List.of(pendingWarning(reason)))
                    .send(reachable, CONFIRM_TIMEOUT)
                    .values()
                    .forEach(warnings::addAll);
        } catch (SkepException e) {
            // Return a warning instead of an error. The change is already committed, and an error would make the caller
            // send it again.
            warnings.add("the change is stored, but the nodes have not confirmed it: " + e.getMessage());
        }
        return warnings.stream().sorted().toList();
    }

    private static List<String> warnings(String node, AccessAnswer response, String userName) {
        List<String> warnings = new ArrayList<>();
        if (!response.getProblem().isEmpty()) {
            warnings.add("node " + node + " could not store the change: " + response.getProblem());
        }
        if (response.getLocalUsersList().contains(userName)) {
            warnings.add("node " + node + " also has a local user '" + userName
                    + "'; remove it there with \"user rm --local " + userName + "\"");
        }
        return warnings;
    }

    private static String pendingWarning(String reason) {
        return reason + "; the change takes effect there when the node reconnects";
    }
}
