package org.skep.control.server.authz;

import com.google.protobuf.Message;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.protocol.Cluster;
import org.skep.protocol.access.CallerIdentity;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.control.RollbackStackRequest;
import org.skep.rpc.RemoteErrors;
import org.skep.store.View;

/**
 * Authorizes one Control API call on the leader, given the calling user and the gRPC method.
 *
 * @param request returns the call's first message; null until that message has arrived
 */
public record CallAuthorization(CallerIdentity caller, MethodDescriptor<?, ?> method, Supplier<Object> request) {

    public static final Metadata.Key<CallerIdentity> HEADER =
            Metadata.Key.of("skep-caller-bin", ProtoUtils.metadataMarshaller(CallerIdentity.getDefaultInstance()));

    /** Marks the calls of {@link Principal#DAEMON}. */
    public static final Metadata.Key<String> DAEMON_HEADER =
            Metadata.Key.of("skep-daemon", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<CallAuthorization> CURRENT = Context.key("skep-authorization");

    /** Makes the calls of a stub the calls of {@link Principal#DAEMON}. */
    public static ClientInterceptor asDaemon() {
        Metadata headers = new Metadata();
        headers.put(DAEMON_HEADER, "true");
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** Returns the authorization of the current gRPC call; empty for the daemon's own calls. */
    public static Optional<CallAuthorization> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Whether the current call comes from the daemon or from a user with host access. */
    public static boolean hasHostAccess(View view) {
        return current()
                .map(call -> call.check(view).has(Permission.HOST_ACCESS))
                .orElse(true);
    }

    /** Whether the current call comes from the daemon or from an admin. */
    public static boolean isAdmin(View view) {
        return current()
                .map(call -> call.check(view).has(Permission.MANAGE_SWARM))
                .orElse(true);
    }

    /** Runs work that a user has caused earlier, as if the user made this call now. */
    public void run(Runnable work) {
        Context.current().withValue(CURRENT, this).run(work);
    }

    /**
     * Authorizes the call against the same state that the call reads or writes, so that a user cannot make a change
     * after being removed.
     *
     * @return the caller, with the role that the caller has in this state
     * @throws SkepException {@code FORBIDDEN} or {@code USER_REMOVED}
     */
    public Principal check(View view) {
        Role headerRole = UserRules.role(caller.getRole());
        Principal principal = check(caller.getSwarmUser() ? UserRules.lower(headerRole, storedRole(view)) : headerRole);
        StackScope scope = scope(view);
        if (scope.isLimited()) {
            LimitedMethods.checkMethod(method);
            if (request.get() instanceof Message message) {
                LimitedMethods.checkTarget(method, message, view, scope);
            }
        }
        if (MethodPermissions.of(method) == Permission.MANAGE_VOLUMES && request.get() instanceof Message message) {
            new VolumeRequestCheck(view, principal).check(message);
        }
        return principal;
    }

    /** Returns the stacks to which the caller is limited in this state. */
    public StackScope scope(View view) {
        // The unknown user of a release has no stored limit.
        if (caller.getLimited() && !caller.getSwarmUser() && request.get() instanceof RollbackStackRequest rollback) {
            return new StackScope(List.of(rollback.getStack()));
        }
        return view.cluster()
                .map(cluster -> UserRules.scope(cluster.getAccess(), caller.getUser()))
                .orElse(StackScope.ALL);
    }

    private Principal check(Role role) {
        Principal principal = new Principal(caller.getUser(), () -> role);
        principal.require(MethodPermissions.of(method), () -> "the call " + method.getBareMethodName());
        return principal;
    }

    private Role storedRole(View view) {
        SwarmAccess access = view.cluster().orElse(Cluster.getDefaultInstance()).getAccess();
        SwarmUser user = UserRules.find(access, caller.getUser())
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.USER_REMOVED, "user '" + caller.getUser() + "' was removed from the swarm", ""));
        // The calling node may have missed the removal of the key.
        if (caller.getKeyIdsCount() > 0
                && (UserRules.isRevoked(access, caller.getKeyIdsList())
                        || user.getCredentialsList().stream()
                                .noneMatch(key -> UserRules.fingerprint(key.getFingerprint())
                                        .equals(caller.getKeyIds(0))))) {
            throw SkepException.user(
                    ErrorCodes.USER_REMOVED,
                    "the key " + caller.getKeyIds(0) + " of user '" + caller.getUser() + "' was removed or revoked",
                    "log in with another key");
        }
        return UserRules.role(user.getRole());
    }

    /**
     * Puts the caller into the gRPC context. Also checks the role from the request header, because some methods act
     * before they read the state.
     */
    public record Interceptor() implements ServerInterceptor {

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            CallerIdentity caller = headers.get(HEADER);
            AtomicReference<Object> firstMessage = new AtomicReference<>();
            CallAuthorization authorization = null;
            try {
                MethodPermissions.declared(call.getMethodDescriptor());
                if (caller != null) {
                    authorization = new CallAuthorization(caller, call.getMethodDescriptor(), firstMessage::get);
                    authorization.check(UserRules.role(caller.getRole()));
                    if (caller.getLimited()) {
                        LimitedMethods.checkMethod(call.getMethodDescriptor());
                    }
                } else if (!headers.containsKey(DAEMON_HEADER)) {
                    throw Principal.missing();
                }
            } catch (SkepException e) {
                call.close(RemoteErrors.status(e), RemoteErrors.trailers(e));
                return new ServerCall.Listener<>() {};
            }
            ServerCall.Listener<Q> listener =
                    Contexts.interceptCall(Context.current().withValue(CURRENT, authorization), call, headers, next);
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<Q>(listener) {
                @Override
                public void onMessage(Q message) {
                    firstMessage.compareAndSet(null, message);
                    super.onMessage(message);
                }
            };
        }
    }
}
