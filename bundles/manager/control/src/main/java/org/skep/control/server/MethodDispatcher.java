package org.skep.control.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.rpc.RemoteErrors;

/** Looks up the handler for each call, so that providers can start and stop without ending other calls. Thread-safe. */
@Component(service = MethodDispatcher.class)
public final class MethodDispatcher {
    private final ManagerStore store;
    private final Map<ControlMethods, MethodBindings> providers = new ConcurrentHashMap<>();

    @Activate
    public MethodDispatcher(@Reference ManagerStore store) {
        this.store = store;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindProvider(ControlMethods provider) {
        MethodBindings methods = new MethodBindings();
        provider.register(methods);
        providers.put(provider, methods);
    }

    public void unbindProvider(ControlMethods provider) {
        providers.remove(provider);
    }

    public <Q, A> ServerCall.Listener<Q> startCall(ServerCall<Q, A> call, Metadata headers) {
        ServerCallHandler<Q, A> handler = providers.values().stream()
                .flatMap(methods -> methods.find(call.getMethodDescriptor()).stream())
                .findFirst()
                .orElse(this::reject);
        return handler.startCall(call, headers);
    }

    private <Q, A> ServerCall.Listener<Q> reject(ServerCall<Q, A> call, Metadata headers) {
        SkepException error = missingProvider(call.getMethodDescriptor().getBareMethodName());
        call.close(RemoteErrors.status(error), RemoteErrors.trailers(error));
        return new ServerCall.Listener<>() {};
    }

    /** A follower reports {@code NO_LEADER} instead, because the leader may have the provider. */
    private SkepException missingProvider(String method) {
        try {
            store.requireLeader();
            String leader =
                    store.localView().nodes().get(store.nodeId()).map(Names::of).orElseGet(store::nodeId);
            return SkepException.state(
                    ErrorCodes.BUNDLE_STOPPED,
                    "the bundle that serves the call " + method + " is stopped on the leader, " + leader,
                    "if \"plugin ls --all\" shows its plugin as disabled, use \"plugin enable\"; otherwise, on "
                            + leader + ", find the bundle with \"bundle ls\", and start it with \"bundle start\"");
        } catch (SkepException e) {
            return e;
        }
    }
}
