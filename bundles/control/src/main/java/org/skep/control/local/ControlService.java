package org.skep.control.local;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ReadLogsMessage;

/**
 * Answers what is asked of the leader. Everything is decided here and nothing passed on: where another leads, the call is
 * refused with {@code NO_LEADER}, and who asked looks for the leader anew.
 */
@Component(service = BindableService.class)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class ControlService implements BindableService {

    private final LocalControl control;
    private final LogStreams logs;
    private final ExecCalls execs;

    @Activate
    public ControlService(@Reference LocalControl control) {
        this.control = control;
        this.logs = new LogStreams(control.logs());
        this.execs = new ExecCalls(control.reach());
    }

    /** Ends what is under way, and waits for it. */
    @Deactivate
    public void close() throws InterruptedException {
        logs.close();
        execs.close();
    }

    @Override
    public ServerServiceDefinition bindService() {
        Methods methods = new Methods();
        control.offer(methods);
        methods.stream(
                ControlGrpc.getReadLogsMethod(),
                (request, answer) -> logs.start(request, (ServerCallStreamObserver<ReadLogsMessage>) answer));
        methods.talk(ControlGrpc.getExecMethod(), execs::begin);
        return ServerInterceptors.intercept(methods.definition(), new Authorization.Interceptor());
    }
}
