package org.skep.control.server.endpoint;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.exec.ExecSessions;
import org.skep.protocol.control.ControlGrpc;

/**
 * The gRPC service of the Control API. It never forwards a call: a manager that is not the leader rejects the call with
 * {@code NO_LEADER}, and the client looks for the leader again.
 */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ControlGrpcService implements BindableService {

    private final LocalControl control;
    private final ExecSessions execs;

    @Activate
    public ControlGrpcService(@Reference LocalControl control) {
        this.control = control;
        this.execs = new ExecSessions(control.taskAccess());
    }

    /** Stops all exec sessions, and waits for them. */
    @Deactivate
    public void close() throws InterruptedException {
        execs.close();
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodBindings methods = new MethodBindings();

        methods.addBidiStream(ControlGrpc.getExecMethod(), execs::begin);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(ControlGrpc.getServiceDescriptor());
        ControlGrpc.getServiceDescriptor().getMethods().forEach(method -> service.addMethod(define(method, methods)));
        return ServerInterceptors.intercept(service.build(), new CallAuthorization.Interceptor());
    }

    private <Q, A> ServerMethodDefinition<Q, A> define(MethodDescriptor<Q, A> method, MethodBindings streams) {
        return ServerMethodDefinition.create(method, streams.find(method).orElse(control.methods()::startCall));
    }
}
