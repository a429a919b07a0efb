package org.skep.rpc.server;

import io.grpc.BindableService;
import io.grpc.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.daemon.Endpoint;
import org.skep.daemon.NodeAddresses;
import org.skep.protocol.ResourceAllocatorGrpc;
import org.skep.rpc.LeaderChannels;
import org.skep.rpc.transport.RpcThreads;
import org.skep.rpc.transport.TlsContexts;
import org.skep.store.Proposer;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager's gRPC server. It serves every registered {@link BindableService}, and forwards worker calls that have no
 * local service to the leader.
 */
@Component(
        service = {},
        immediate = true)
@SatisfyingConditionTarget("(osgi.condition.id=skep.manager)")
public final class RpcServer {

    private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);
    private static final long RETRY_MILLIS = 1_000;

    /** @param leaderTimeout how long a call may wait for a leader */
    record Limits(
            ConnectionLimiter.Limits connections,
            PartialMessageLimiter.Limits partialMessages,
            Duration leaderTimeout) {
        static Limits defaults() {
            return new Limits(
                    ConnectionLimiter.Limits.defaults(),
                    PartialMessageLimiter.Limits.defaults(),
                    Duration.ofSeconds(10));
        }
    }

    private final RpcThreads threads;
    private final NodeCredentials credentials;
    private final Endpoint listenAddress;
    private final Limits limits;
    private final DynamicHandlerRegistry services = new DynamicHandlerRegistry();
    private final RejectionLog log = new RejectionLog(System::nanoTime);
    private volatile Store store;
    private volatile Proposer leaderProposer;

    private GrpcListener listener;
    private boolean closed;

    @Activate
    public RpcServer(
            @Reference RpcThreads threads,
            @Reference NodeCredentials credentials,
            @Reference NodeAddresses addresses,
            @Reference LeaderChannels leaders) {
        this(threads, credentials, addresses, leaders, Limits.defaults());
    }

    RpcServer(
            RpcThreads threads,
            NodeCredentials credentials,
            NodeAddresses addresses,
            LeaderChannels leaders,
            Limits limits) {
        this.threads = threads;
        this.credentials = credentials;
        this.listenAddress = addresses.listen();
        this.limits = limits;
        Channel leader = leaders.leader(Optional.empty(), Optional::empty, limits.leaderTimeout());
        LeaderForwarder forwarder = new LeaderForwarder(leader, addresses.advertise());
        services.setFallback(forwarder::method);
        services.add(new HealthService());
        services.add(new KeepAliveService());
        // Attaching standalone containers to networks is not supported, so workers receive UNIMPLEMENTED.
        services.add(new ResourceAllocatorGrpc.ResourceAllocatorImplBase() {});
    }

    /**
     * Opens the port. Declarative Services calls this method after binding the gRPC services that are already
     * registered.
     */
    @Activate
    void start() {
        tryToListen(/* firstAttempt= */ true);
    }

    @Deactivate
    void close() throws InterruptedException {
        GrpcListener openListener;
        synchronized (this) {
            closed = true;
            openListener = listener;
        }
        if (openListener != null) {
            openListener.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bind(BindableService service) {
        services.add(service);
    }

    void unbind(BindableService service) {
        services.remove(service);
    }

    /**
     * Tracks whether this manager is the leader. The proposer is registered only on the leader, whose state includes
     * all committed changes.
     */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindLead(Proposer proposer) {
        leaderProposer = proposer;
    }

    void unbindLead(Proposer removed) {
        if (leaderProposer == removed) {
            leaderProposer = null;
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindStore(Store current) {
        store = current;
    }

    void unbindStore(Store removed) {
        if (store == removed) {
            store = null;
        }
    }

    private synchronized void tryToListen(boolean firstAttempt) {
        if (closed) {
            return;
        }
        try {
            NodeDirectory nodes =
                    new NodeDirectory(() -> Optional.ofNullable(store).map(Store::view), () -> leaderProposer != null);
            listener = new GrpcListener(
                    new InetSocketAddress(listenAddress.host(), listenAddress.port()),
                    TlsContexts.server(credentials.keyManager(), credentials.trustManager(peer -> {})),
                    threads,
                    new ConnectionLimiter(limits.connections(), log),
                    services,
                    new PartialMessageLimiter(threads.io(), limits.partialMessages()),
                    List.of(
                            new ErrorStatusInterceptor(),
                            new AnonymousCallLimiter(),
                            new AuthInterceptor(credentials.identity().clusterId(), nodes, log)));
            LOG.info("Listening for managers and workers on {}", listenAddress);
        } catch (SkepException e) {
            // Log only the first failure. line() is the error as one line of text.
            if (firstAttempt) {
                LOG.error("{}; trying again every second", e.line());
            }
            // Opening the port waits for an I/O thread, so it must not run on one.
            threads.io()
                    .schedule(
                            () -> threads.client().execute(() -> tryToListen(/* firstAttempt= */ false)),
                            RETRY_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }
}
