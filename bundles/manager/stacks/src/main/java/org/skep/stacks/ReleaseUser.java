package org.skep.stacks;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.control.access.UserRules;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.protocol.access.CallerIdentity;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.protocol.revision.ReleaseRecord;
import org.skep.protocol.revision.Revision;
import org.skep.rules.Revisions;
import org.skep.store.View;

/** Stores the user of a release, and gives the automatic rollback the rights that this user has by then. */
final class ReleaseUser {
    private ReleaseUser() {}

    static void store(ReleaseRecord.Builder record, View view) {
        CallAuthorization.current()
                .map(CallAuthorization::caller)
                .ifPresent(caller ->
                        record.setCaller(caller.toBuilder().clearKeyIds()).setUserId(userId(view, caller.getUser())));
    }

    /** @throws SkepException if a {@code stack rollback} of the user would fail */
    static void rollBackAs(Revision revision, View view, Runnable rollback) {
        ReleaseRecord record = revision.getRecord();
        if (revision.hasRecord() && !record.hasCaller()) {
            rollback.run();
            return;
        }
        CallerIdentity caller = revision.hasRecord()
                ? withCurrentLocalRole(record.getCaller(), view)
                : withoutRecord(revision.getBy().getUser(), view);
        if (record.getCaller().getSwarmUser() && !record.getUserId().equals(userId(view, caller.getUser()))) {
            throw SkepException.user(
                    ErrorCodes.USER_REMOVED, "user '" + caller.getUser() + "' was removed from the swarm", "");
        }
        RollbackStackRequest request = RollbackStackRequest.newBuilder()
                .setStack(Revisions.stackOf(revision))
                .build();
        new CallAuthorization(caller, ControlGrpc.getRollbackStackMethod(), () -> request).run(rollback);
    }

    /** The call itself looks up the role of a swarm user. */
    private static CallerIdentity withCurrentLocalRole(CallerIdentity caller, View view) {
        if (caller.getSwarmUser()) {
            return caller;
        }
        Role role = UserRules.localRole(view.nodes().all(), caller.getUser(), caller.getLocalUserId())
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED, "local user '" + caller.getUser() + "' was removed", ""));
        return caller.toBuilder()
                .setRole(UserRules.stored(UserRules.lower(role, UserRules.role(caller.getRole()))))
                .build();
    }

    /** A release that began below feature level 4 has only the name. An unknown user gets the least rights that can deploy. */
    private static CallerIdentity withoutRecord(String user, View view) {
        boolean swarmUser = !userId(view, user).isEmpty();
        return CallerIdentity.newBuilder()
                .setUser(user)
                .setSwarmUser(swarmUser)
                .setLimited(!swarmUser && !user.equals(UserRules.LOCAL))
                .setRole(
                        swarmUser || user.equals(UserRules.LOCAL)
                                ? UserRole.USER_ROLE_ADMIN
                                : UserRole.USER_ROLE_OPERATOR)
                .build();
    }

    private static String userId(View view, String name) {
        return view.cluster()
                .flatMap(cluster -> UserRules.find(cluster.getAccess(), name))
                .map(SwarmUser::getId)
                .orElse("");
    }
}
