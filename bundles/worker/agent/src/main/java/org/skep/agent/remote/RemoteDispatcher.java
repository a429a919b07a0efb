package org.skep.agent.remote;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.api.util.Threads;
import org.skep.daemon.Daemon;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.daemon.NodeAddresses;
import org.skep.daemon.NodeFacts;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.session.Dispatcher;
import org.skep.protocol.session.SessionListener;
import org.skep.protocol.session.SessionMetadata;
import org.skep.protocol.session.WorkerSession;
import org.skep.rpc.Connections;

/** Opens sessions with managers over gRPC. On the leader, the agent uses the dispatcher in the same JVM instead. */
@Component(service = Dispatcher.class)
@SatisfyingConditionTarget("(osgi.condition.id=skep.worker)")
public final class RemoteDispatcher implements Dispatcher {

    private static final long OPEN_TIMEOUT_SECONDS = 5;

    private final Connections connections;
    private final KnownManagers managers;
    private final NodeCredentials credentials;
    private final ManagerPicker picker = new ManagerPicker(
            System::nanoTime, bound -> ThreadLocalRandom.current().nextInt(bound));
    private final ScheduledThreadPoolExecutor scheduler = scheduler();
    private final Set<RemoteSession> sessions = ConcurrentHashMap.newKeySet();
    private final NodeCredentials.Follower credentialsSubscription;
    private volatile boolean isManager;
    private volatile Optional<NodeAddresses> addresses = Optional.empty();
    private volatile Optional<NodeFacts> sessionUpdateListener = Optional.empty();
    private volatile Optional<Daemon> daemon = Optional.empty();

    @Activate
    public RemoteDispatcher(
            @Reference Connections connections,
            @Reference KnownManagers managers,
            @Reference NodeCredentials credentials) {
        this.connections = connections;
        this.managers = managers;
        this.credentials = credentials;
        this.isManager = credentials.identity().manager();
        this.credentialsSubscription = credentials.follow(this::credentialsChanged);
    }

    private static ScheduledThreadPoolExecutor scheduler() {
        ScheduledThreadPoolExecutor scheduler = Threads.scheduler("agent-heartbeat");
        return scheduler;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setAddresses(NodeAddresses value) {
        addresses = Optional.of(value);
        if (isManager) {
            renewSessions("this manager's address changed");
        }
    }

    void unsetAddresses(NodeAddresses value) {
        addresses = addresses.filter(present -> present != value);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setFacts(NodeFacts value) {
        sessionUpdateListener = Optional.of(value);
    }

    void unsetFacts(NodeFacts value) {
        sessionUpdateListener = sessionUpdateListener.filter(present -> present != value);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void setDaemon(Daemon value) {
        daemon = Optional.of(value);
    }

    void unsetDaemon(Daemon value) {
        daemon = daemon.filter(present -> present != value);
    }

    /** Reopens the sessions after a role change, so that managers see the new certificate immediately. */
    private void credentialsChanged() {
        boolean hasManagerCertificate = credentials.identity().manager();
        if (hasManagerCertificate != isManager) {
            isManager = hasManagerCertificate;
            renewSessions(hasManagerCertificate ? "this node is a manager now" : "this node is a worker now");
        }
    }

    private void renewSessions(String reason) {
        sessions.forEach(session -> session.renew(reason));
    }

    @Override
    public WorkerSession open(String nodeId, NodeDescription description, SessionListener listener) {
        Manager target = picker.pick(managers.all(), nodeId)
                .orElseThrow(() -> SkepException.state(ErrorCodes.NO_LEADER, "no manager of the swarm is known", ""));
        AdvertisedRole advertised = advertisedRole();
        RemoteSession[] sessionHolder = new RemoteSession[1];
        RemoteSession session = new RemoteSession(
                "manager " + target.address(),
                connections.to(target.address()),
                headers(advertised),
                scheduler,
                listener,
                status -> {
                    sessions.remove(sessionHolder[0]);
                    status.ifPresent(reason -> onSessionEnded(target, reason));
                });
        sessionHolder[0] = session;
        sessions.add(session);
        if (!advertised.equals(advertisedRole())) {
            // The role or address changed before this session was added to the set, so renewSessions may have missed
            // the session.
            session.renew("the role or address of this node changed");
        }
        try {
            session.open(description).get(OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw unreachable(target, Status.fromThrowable(e.getCause()));
        } catch (TimeoutException e) {
            Status timeout =
                    Status.DEADLINE_EXCEEDED.withDescription("no answer within " + OPEN_TIMEOUT_SECONDS + " s");
            session.end(timeout);
            throw unreachable(target, timeout);
        } catch (InterruptedException e) {
            session.close();
            Thread.currentThread().interrupt();
            throw unreachable(target, Status.CANCELLED.withDescription("interrupted"));
        }
        picker.recordSuccess(target.address());
        return session;
    }

    /** The role and address that this node advertises for the duration of a session. */
    private record AdvertisedRole(boolean isManager, Optional<Endpoint> address) {}

    private AdvertisedRole advertisedRole() {
        boolean currentlyManager = isManager;
        return new AdvertisedRole(
                currentlyManager, addresses.filter(present -> currentlyManager).map(NodeAddresses::advertise));
    }

    private static Metadata headers(AdvertisedRole advertisedRole) {
        Metadata headers = new Metadata();
        advertisedRole.address().ifPresent(address -> headers.put(SessionMetadata.MANAGER_ADDRESS, address.toString()));
        return headers;
    }

    private static SkepException unreachable(Manager target, Status status) {
        return SkepException.state(
                ErrorCodes.UNREACHABLE, "manager " + target.address() + ": " + RemoteSession.toMessage(status), "");
    }

    /**
     * Handles the status with which a session ended. A manager that only lost leadership (ABORTED) does not count as
     * failed, because that manager can forward calls to the next leader. ALREADY_EXISTS means that another host uses
     * this node's ID, which is fatal to the daemon. NOT_FOUND and PERMISSION_DENIED mean that the managers reject this
     * node.
     */
    private void onSessionEnded(Manager target, Status status) {
        switch (status.getCode()) {
            case ABORTED, CANCELLED -> {}
            case ALREADY_EXISTS -> daemon.ifPresent(present -> present.fail(RemoteSession.toMessage(status)));
            case NOT_FOUND, PERMISSION_DENIED -> {
                picker.recordFailure(target.address());
                sessionUpdateListener.ifPresent(present -> present.refused(RemoteSession.toMessage(status)));
            }
            default -> picker.recordFailure(target.address());
        }
    }

    @Deactivate
    void close() throws InterruptedException {
        credentialsSubscription.close();
        sessions.forEach(RemoteSession::close);
        scheduler.shutdownNow();
        scheduler.awaitTermination(1, TimeUnit.SECONDS);
    }
}
