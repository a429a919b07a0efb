package org.skep.control.client;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.Backups;
import org.skep.control.Contents;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.Images;
import org.skep.control.LeaderStub;
import org.skep.control.LocalTasks;
import org.skep.control.Logs;
import org.skep.control.Networks;
import org.skep.control.Nodes;
import org.skep.control.Registries;
import org.skep.control.ServiceChanges;
import org.skep.control.SwarmPlugins;
import org.skep.control.TaskAccess;
import org.skep.control.Tasks;
import org.skep.control.Upgrades;
import org.skep.control.access.Principal;
import org.skep.control.access.UserRules;
import org.skep.control.server.authz.CallAuthorization;
import org.skep.control.server.cluster.PluginValidator;
import org.skep.control.server.content.ContentMethods;
import org.skep.control.server.endpoint.LocalControl;
import org.skep.control.server.exec.ExecEvents;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.ListRequest;
import org.skep.rpc.LeaderChannels;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the Control API on any manager. Most calls go to the leader through the leader channel. Watches, events
 * and image queries are served from this manager's own copy of the state.
 */
@Component
public final class ControlClient implements Control {

    private static final Logger LOG = LoggerFactory.getLogger(ControlClient.class);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    private final LocalControl local;
    private final LocalNodeInfo node;
    private final InProcessControlChannel localChannel;
    private final LeaderStub leader;
    private final Optional<Principal> defaultPrincipal;

    @Activate
    public ControlClient(
            @Reference LocalControl local, @Reference LocalNodeInfo node, @Reference LeaderChannels leaders) {
        this(local, node, leaders, LEADER_TIMEOUT);
    }

    ControlClient(LocalControl local, LocalNodeInfo node, LeaderChannels leaders, Duration leaderTimeout) {
        this.local = local;
        this.node = node;
        this.defaultPrincipal = Optional.empty();
        this.localChannel = new InProcessControlChannel(local);
        this.leader = new LeaderStub(ControlGrpc.newBlockingV2Stub(
                        leaders.leader(Optional.of(localChannel.channel()), node::unavailableReason, leaderTimeout))
                .withInterceptors(new FeatureLevelInterceptor(local), new StoredObjectInterceptor(local::findStored)));
    }

    private ControlClient(ControlClient shared, Principal defaultPrincipal) {
        this.local = shared.local;
        this.node = shared.node;
        this.localChannel = shared.localChannel;
        this.leader = shared.leader;
        this.defaultPrincipal = Optional.of(defaultPrincipal);
    }

    @Override
    public ControlClient withDefault(Principal principal) {
        return new ControlClient(this, principal);
    }

    /** Returns empty for the daemon, and throws without a principal. */
    private Optional<Principal> user() {
        Principal principal = Principal.current().or(() -> defaultPrincipal).orElseThrow(Principal::missing);
        return principal.equals(Principal.DAEMON) ? Optional.empty() : Optional.of(principal);
    }

    @Override
    public StackScope scope() {
        return user().map(caller -> scopeOf(caller.user())).orElse(StackScope.ALL);
    }

    @Deactivate
    void close() throws InterruptedException {
        localChannel.close();
    }

    /**
     * Gets the initial state from the leader, then watches the local store, so a leader change does not end the watch.
     */
    @Override
    public ServiceChanges changes() {
        return serviceId -> local().changes().follow(services().get(serviceId));
    }

    @Override
    public Tasks tasks() {
        return new Tasks(leader());
    }

    @Override
    public LocalTasks localTasks() {
        return local().localTasks(scope());
    }

    @Override
    public Networks networks() {
        return new Networks(leader(), local.standaloneNetworks());
    }

    @Override
    public Nodes nodes() {
        return new Nodes(leader(), node::id);
    }

    @Override
    public Contents<Config, ConfigSpec> configs() {
        return new ContentsClient<>(leader(), ContentMethods.CONFIGS);
    }

    @Override
    public Contents<Secret, SecretSpec> secrets() {
        return new ContentsClient<>(leader(), ContentMethods.SECRETS);
    }

    @Override
    public SwarmPlugins plugins() {
        return new SwarmPlugins(
                leader(), PluginValidator::check, jar -> local().plugins().replicate(jar));
    }

    @Override
    public Upgrades upgrades() {
        return new Upgrades(
                leader(),
                (archive, signature) -> local().upgrades().storeArchive(archive, signature),
                release -> local().upgrades().replicate(release));
    }

    @Override
    public Registries registries() {
        return new Registries(leader(), this::catchUp);
    }

    /** A failure is not an error, because the change is committed. */
    private void catchUp() {
        try {
            local.awaitIndex(leader().call(stub -> stub.getStateIndex(ListRequest.getDefaultInstance()))
                    .getIndex());
        } catch (SkepException e) {
            LOG.debug("cannot read the leader's index: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Images images() {
        return local().images(scope());
    }

    @Override
    public Logs logs() {
        return new LogsClient(leader());
    }

    /** Returns the client for exec, stats and top. */
    @Override
    public TaskAccess taskAccess() {
        return new TaskAccessClient(leader());
    }

    @Override
    public Backups backups() {
        return new Backups(leader(), InstantSource.system());
    }

    @Override
    public Events events() {
        Optional<Principal> caller = user();
        StackScope scope = scope();
        Events events = local().events();
        return (since, until, includeTasks, sink) -> events.follow(since, until, includeTasks, event -> {
            if (local.isVisible(event, scope)) {
                sink.accept(
                        caller.map(user -> ExecEvents.visibleTo(user, event)).orElse(event));
            }
        });
    }

    @Override
    public HostAccessGuard hostAccess() {
        return local.hostAccess(user(), node::restrictsOperators, scope());
    }

    /** Either copy of the users can be the first to receive a new limit. */
    @Override
    public StackScope scopeOf(String user) {
        if (user.equals(UserRules.LOCAL)) {
            return StackScope.ALL;
        }
        StackScope scope = node.scopeOf(user);
        return scope.isLimited() ? scope : local.scopeOf(user);
    }

    @Override
    public void requireManager() {
        local();
    }

    @Override
    public LeaderStub leader() {
        return user().map(caller -> new LeaderStub(
                        leader.stub().withInterceptors(new CallerInterceptor(caller, scope().isLimited(), node))))
                .orElseGet(() -> new LeaderStub(leader.stub().withInterceptors(CallAuthorization.asDaemon())));
    }

    /** Returns the index and digest of this manager's copy of the state. */
    @Override
    public Copy copy() {
        return local().copy();
    }

    /** Returns the operations that this manager can serve without a leader. */
    private LocalControl local() {
        node.unavailableReason().ifPresent(reason -> {
            throw reason;
        });
        return local;
    }
}
