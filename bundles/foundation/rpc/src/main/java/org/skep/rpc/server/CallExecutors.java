package org.skep.rpc.server;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.skep.protocol.CAGrpc;
import org.skep.protocol.DispatcherGrpc;
import org.skep.protocol.HealthGrpc;
import org.skep.protocol.LogBrokerGrpc;
import org.skep.protocol.NodeCAGrpc;
import org.skep.protocol.ResourceAllocatorGrpc;
import org.skep.protocol.file.FilesGrpc;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.image.ImageStoreGrpc;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.probe.HostProbesGrpc;
import org.skep.protocol.pulse.PulseGrpc;
import org.skep.protocol.reach.ReachGrpc;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.RpcThreads.CallType;

/** Selects the executor for each call. */
final class CallExecutors implements ServerCallExecutorSupplier {

    /**
     * Runs a call on the connection's I/O thread. Used for heartbeats, which never block and cost less than a thread
     * switch.
     */
    static final Executor DIRECT = Runnable::run;

    private static final Set<String> HEARTBEAT_METHODS = Set.of(
            DispatcherGrpc.getHeartbeatMethod().getFullMethodName(),
            PulseGrpc.getBeatMethod().getFullMethodName(),
            LifeGrpc.getSignMethod().getFullMethodName(),
            HealthGrpc.getCheckMethod().getFullMethodName());

    private static final Map<String, CallType> CALL_TYPE_BY_SERVICE = Map.ofEntries(
            Map.entry(DispatcherGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(LogBrokerGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(PulseGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(ReachGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(FilesGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(GenerationsGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(ImageStoreGrpc.SERVICE_NAME, CallType.IMAGES),
            Map.entry(HostProbesGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(ResourceAllocatorGrpc.SERVICE_NAME, CallType.NODES),
            Map.entry(CAGrpc.SERVICE_NAME, CallType.CERTIFICATES),
            Map.entry(NodeCAGrpc.SERVICE_NAME, CallType.CERTIFICATES));

    private final RpcThreads threads;

    CallExecutors(RpcThreads threads) {
        this.threads = threads;
    }

    @Override
    public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        // Forwarded heartbeats, which have no schema descriptor, use a pool because they may block while connecting to
        // the leader.
        return HEARTBEAT_METHODS.contains(method.getFullMethodName()) && method.getSchemaDescriptor() != null
                ? DIRECT
                : threads.server(CALL_TYPE_BY_SERVICE.getOrDefault(method.getServiceName(), CallType.CONTROL));
    }
}
