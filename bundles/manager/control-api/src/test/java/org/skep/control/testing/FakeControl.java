package org.skep.control.testing;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.control.Backups;
import org.skep.control.Contents;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.Images;
import org.skep.control.Logs;
import org.skep.control.Nodes;
import org.skep.control.Registries;
import org.skep.control.ServiceChanges;
import org.skep.control.SwarmPlugins;
import org.skep.control.TaskAccess;
import org.skep.control.Upgrades;
import org.skep.control.status.ServiceState;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.RaftMemberStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.DataRowList;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.control.ExplanationList;
import org.skep.protocol.control.InterruptionPlan;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.RevisionList;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.control.VolumeList;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.VolumeMove;

/** An in-memory {@code Control} that keeps the swarm's objects in lists. */
public final class FakeControl extends StubControl {

    public final List<UserChange> userChanges = new ArrayList<>();
    public UserChangeResult userResult = UserChangeResult.getDefaultInstance();
    public SkepException userChangeError;
    public boolean hostAccessRefused;

    public final List<String> movePlan = new ArrayList<>();

    public StackScope scope = StackScope.ALL;

    /** Checks a requested plug-in against the installed plug-ins. */
    public BiConsumer<List<SwarmPlugin>, SwarmPlugin> pluginValidator = (installed, requested) -> {};

    public final List<Service> services = new ArrayList<>();
    public final FakeStacks stacks = new FakeStacks(leader);

    public final List<Revision> revisions = new ArrayList<>();
    public final List<Task> tasks = new ArrayList<>();
    /** Why role changes are blocked; empty if they complete immediately. */
    public String roleChangeBlocker = "";

    /** Runs after each update of a node. */
    public Runnable afterNodeUpdate = () -> {};

    /** Whether an update of a node requires force. */
    public boolean hasLastCopy;

    /** Error codes for the next node updates, in order. */
    public final Deque<String> nodeUpdateErrors = new ArrayDeque<>();

    public final List<Node> nodes = new ArrayList<>();
    public final List<Network> networks = new ArrayList<>();
    /** The names of networks that cannot be removed. */
    public final List<String> networksInUse = new ArrayList<>();

    /** The check result for every network. */
    public final List<NetworkPath> paths = new ArrayList<>();

    /** Networks that stopping tasks still use. Each removal attempt consumes one entry. */
    public final List<String> networksInUseBriefly = new ArrayList<>();

    public final List<UpdateVolumeRequest> volumeUpdates = new ArrayList<>();
    public final List<RemoveVolumeRequest> volumeRemovals = new ArrayList<>();
    public final List<Volume> volumes = new ArrayList<>();
    public final Set<String> mountedVolumes = new HashSet<>();
    /** The names of volumes whose removal fails with a lost leader. */
    public final Set<String> brokenVolumes = new HashSet<>();

    public Function<ListDataRowsRequest, List<DataRow>> dataRows = request -> List.of();

    /** Makes every volume removal fail. */
    public boolean leaderless;

    /** The reasons for leftover data that volume removals report. */
    public final List<String> volumeLeftovers = new ArrayList<>();

    public final FakeConfigs configs = new FakeConfigs();
    public final FakeSecrets secrets = new FakeSecrets();
    public final List<LogMessage> logs = new ArrayList<>();
    public final List<String> logWarnings = new ArrayList<>();
    public final List<String> serviceWarnings = new ArrayList<>();
    public final List<String> rolledBack = new ArrayList<>();
    public final List<Events.Event> events = new ArrayList<>();
    public final FakeUpgrades upgrades = new FakeUpgrades(leader);
    public final FakeCluster cluster = new FakeCluster(leader, upgrades);
    public final FakeTaskAccess taskAccess = new FakeTaskAccess();
    public final FakeBackups backups = new FakeBackups(leader);
    public final FakeRegistries registries = new FakeRegistries(leader);
    public final FakePlugins plugins = new FakePlugins(leader, nodes);

    public Optional<Instant> eventsSince = Optional.empty();
    public Logs.Query logQuery;
    public String logSource = "";
    /** The number of updates that will fail with a version conflict. */
    public int conflicts;

    /** Runs after each update of a service, in place of the orchestrator. */
    public Runnable afterServiceUpdate = () -> {};

    public ServiceChanges changes = id -> {
        throw new AssertionError("unexpected wait for service " + id);
    };

    public FakeControl() {
        super(new FakeLeader());
        leader.services(() -> services)
                .nodes(() -> nodes)
                .networks(() -> networks)
                .volumes(() -> volumes)
                .tasks(() -> tasks);
        leader.on(ControlGrpc.getChangeUserMethod(), request -> {
            if (userChangeError != null) {
                throw userChangeError;
            }
            userChanges.add(request);
            return userResult;
        });
        serveServices();
        serveNodes();
        serveNetworks();
        serveVolumes();
    }

    private void serveServices() {
        leader.on(
                ControlGrpc.getGetServiceWarningsMethod(),
                request ->
                        Explanation.newBuilder().addAllReasons(serviceWarnings).build());
        leader.on(ControlGrpc.getCreateServiceMethod(), request -> {
            Service service = Fakes.service(request.getSpec().getAnnotations().getName(), 1).toBuilder()
                    .setSpec(request.getSpec())
                    .build();
            services.add(service);
            return service;
        });
        leader.on(ControlGrpc.getUpdateServiceMethod(), request -> {
            if (conflicts-- > 0) {
                throw SkepException.state("OUT_OF_SEQUENCE", "update out of sequence", "");
            }
            Service old = services().get(request.getId());
            Service service = old.toBuilder()
                    .setPreviousSpec(old.getSpec())
                    .setSpec(request.getSpec())
                    .build();
            services.remove(old);
            services.add(service);
            afterServiceUpdate.run();
            return service;
        });
        leader.on(ControlGrpc.getRollbackServiceMethod(), request -> {
            rolledBack.add(request.getId() + (request.getRevision() == 0 ? "" : " to " + request.getRevision()));
            return services().get(request.getId());
        });
        leader.on(
                ControlGrpc.getGetServiceHistoryMethod(),
                request -> RevisionList.newBuilder().addAllRevisions(revisions).build());
        leader.onChange(
                ControlGrpc.getRemoveServiceMethod(),
                request -> services.remove(services().get(request.getReference())));
        leader.on(
                ControlGrpc.getExplainServiceMethod(),
                request -> ExplanationList.newBuilder()
                        .addExplanations(Explanation.newBuilder()
                                .setTask("task1x1aaaaaaaaaaaaaaaaaa")
                                .setSubject(Names.of(services().get(request.getReference())) + ".1")
                                .addAllReasons(List.of("a", "b")))
                        .build());
    }

    private void serveNodes() {
        leader.on(ControlGrpc.getUpdateNodeMethod(), request -> {
            if (hasLastCopy && !request.getForce()) {
                throw SkepException.state(Nodes.LAST_COPY, "the node has the last copy", "");
            }
            if (!nodeUpdateErrors.isEmpty()) {
                String code = nodeUpdateErrors.remove();
                throw SkepException.state(code, code, "");
            }
            Node.Builder changed = nodes().get(request.getId()).toBuilder().setSpec(request.getSpec());
            if (roleChangeBlocker.isEmpty()) {
                changed.setRole(request.getSpec().getDesiredRole());
                changed.getManagerStatusBuilder().setReachability(RaftMemberStatus.Reachability.REACHABLE);
            } else {
                changed.getStatusBuilder().setMessage(roleChangeBlocker);
            }
            Node node = changed.build();
            nodes.replaceAll(other -> other.getId().equals(node.getId()) ? node : other);
            afterNodeUpdate.run();
            return node;
        });
        leader.onChange(ControlGrpc.getRemoveNodeMethod(), request -> {
            Node node = nodes().get(request.getReference());
            if (!request.getForce() && node.getStatus().getState() != NodeStatus.State.DOWN) {
                throw SkepException.state("NODE_NOT_DOWN", "node " + Names.of(node) + " is not down", "");
            }
            nodes.remove(node);
        });
    }

    private void serveNetworks() {
        leader.on(ControlGrpc.getCreateNetworkMethod(), request -> {
            Network network = Network.newBuilder()
                    .setId("net" + request.getAnnotations().getName())
                    .setSpec(request)
                    .setSpansSwarm(request.getDriverConfig().getName().equals("overlay"))
                    .build();
            networks.add(network);
            return network;
        });
        leader.onChange(ControlGrpc.getRemoveNetworkMethod(), request -> {
            Network network = networks().get(request.getReference());
            String name = Names.of(network);
            if (networksInUse.contains(name)) {
                throw SkepException.state("IN_USE", "network " + name + " is in use", "");
            }
            if (networksInUseBriefly.remove(name)) {
                throw SkepException.state("IN_USE_BRIEFLY", "network " + name + " is in use", "");
            }
            networks.remove(network);
        });
        leader.on(
                ControlGrpc.getCheckNetworkMethod(),
                request -> NetworkPathList.newBuilder().addAllPaths(paths).build());
    }

    private void serveVolumes() {
        leader.on(ControlGrpc.getCreateVolumeMethod(), request -> {
            Volume volume = Volume.newBuilder().setId("vol").setSpec(request).build();
            volumes.add(volume);
            return volume;
        });
        leader.on(ControlGrpc.getUpdateVolumeMethod(), request -> {
            volumeUpdates.add(request);
            return volumes().get(request.getReference());
        });
        leader.on(
                ControlGrpc.getListDataRowsMethod(),
                request -> DataRowList.newBuilder()
                        .addAllRows(dataRows.apply(request))
                        .build());
        leader.on(
                ControlGrpc.getFindVolumeCopiesMethod(),
                request -> VolumeList.newBuilder()
                        .addAllVolumes(volumes.stream()
                                .filter(volume -> request.getVolumeIdsList().contains(volume.getId()))
                                .filter(volume ->
                                        !request.getOnlyUnused() || !mountedVolumes.contains(Names.of(volume)))
                                .toList())
                        .build());
        leader.on(
                ControlGrpc.getPlanVolumeMoveMethod(),
                request -> InterruptionPlan.newBuilder().addAllLines(movePlan).build());
        // The stored volume is the result of the move.
        leader.on(
                ControlGrpc.getMoveVolumeMethod(),
                request -> VolumeList.newBuilder()
                        .addVolumes(volumes().get(request.getReference()).toBuilder()
                                .setMove(VolumeMove.newBuilder().setId("move").setToNodeId(request.getNode())))
                        .build());
        leader.on(ControlGrpc.getRemoveVolumeMethod(), request -> {
            volumeRemovals.add(request);
            Volume volume = volumes().get(request.getReference());
            if (mountedVolumes.contains(Names.of(volume))) {
                throw SkepException.state(ErrorCodes.IN_USE, "volume " + request.getReference() + " is in use", "");
            }
            if (brokenVolumes.contains(Names.of(volume))) {
                throw SkepException.external("VOLUME_REMOVAL_FAILED", "the disk is broken", "", null);
            }
            if (leaderless) {
                throw SkepException.state(ErrorCodes.NO_LEADER, "no leader", "");
            }
            volumes.remove(volume);
            return VolumeRemoval.newBuilder().addAllLeft(volumeLeftovers).build();
        });
    }

    @Override
    public StackScope scope() {
        return scope;
    }

    @Override
    public HostAccessGuard hostAccess() {
        return (HostAccessGuard) Proxy.newProxyInstance(
                HostAccessGuard.class.getClassLoader(),
                new Class<?>[] {HostAccessGuard.class},
                (proxy, method, arguments) -> {
                    if (hostAccessRefused) {
                        throw SkepException.user("FORBIDDEN", method.getName() + " is refused", "");
                    }
                    return null;
                });
    }

    @Override
    public Backups backups() {
        return new Backups(leader(), () -> Instant.parse("2026-12-23T14:00:00Z"));
    }

    @Override
    public ServiceChanges changes() {
        return changes;
    }

    @Override
    public Contents<Config, ConfigSpec> configs() {
        return configs;
    }

    @Override
    public Contents<Secret, SecretSpec> secrets() {
        return secrets;
    }

    @Override
    public Upgrades upgrades() {
        return new Upgrades(leader(), FakeUpgrades::take, release -> {});
    }

    @Override
    public SwarmPlugins plugins() {
        return new SwarmPlugins(leader(), pluginValidator, FakePlugins::replicate);
    }

    @Override
    public Registries registries() {
        return new Registries(leader(), () -> {});
    }

    @Override
    public Images images() {
        return registries;
    }

    @Override
    public Logs logs() {
        return (String reference, Logs.Query query, Consumer<List<LogMessage>> sink, Consumer<String> warnings) -> {
            logSource = reference;
            logQuery = query;
            logWarnings.forEach(warnings);
            sink.accept(logs);
        };
    }

    @Override
    public TaskAccess taskAccess() {
        return taskAccess;
    }

    @Override
    public Copy copy() {
        return new Copy(7, "c0ffee");
    }

    @Override
    public Events events() {
        return (since, until, includeTasks, sink) -> {
            eventsSince = since;
            events.stream()
                    .filter(event -> includeTasks || !event.type().equals("task"))
                    .forEach(sink);
        };
    }

    /** Replays the statuses, and runs {@code tick} for each. */
    public FakeControl following(Runnable tick, List<ServiceState> serviceStates) {
        changes = id -> new ServiceChanges.Follower() {
            private int next;

            @Override
            public ServiceState next(Duration timeout) throws InterruptedException {
                if (next > 0) {
                    tick.run();
                }
                return next < serviceStates.size() ? serviceStates.get(next++) : null;
            }

            @Override
            public void close() {}
        };
        return this;
    }
}
