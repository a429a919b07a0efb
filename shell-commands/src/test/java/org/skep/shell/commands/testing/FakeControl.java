package org.skep.shell.commands.testing;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.Backups;
import org.skep.control.Clusters;
import org.skep.control.Contents;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.Images;
import org.skep.control.LocalTasks;
import org.skep.control.Logs;
import org.skep.control.Networks;
import org.skep.control.Nodes;
import org.skep.control.Registries;
import org.skep.control.ServiceChanges;
import org.skep.control.Services;
import org.skep.control.SwarmUsers;
import org.skep.control.TaskAccess;
import org.skep.control.Tasks;
import org.skep.control.Volumes;
import org.skep.control.status.ServiceState;
import org.skep.control.status.ServiceTasks;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.LogMessage;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.RaftMemberStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserChangeResult;
import org.skep.protocol.control.Explanation;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.TaskCounts;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.reach.NetworkPath;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.volume.VolumeMove;

/** An in-memory {@code Control} that keeps the swarm's objects in lists. */
public final class FakeControl implements Control {

    public final List<UserChange> userChanges = new ArrayList<>();
    public UserChangeResult userResult = UserChangeResult.getDefaultInstance();
    public SkepException userChangeError;
    public boolean hostAccessRefused;

    public final List<Service> services = new ArrayList<>();
    public final FakeStacks stacks = new FakeStacks();

    public final List<Revision> revisions = new ArrayList<>();
    public final List<Task> tasks = new ArrayList<>();
    /** Why role changes are blocked; empty if they complete immediately. */
    public String roleChangeBlocker = "";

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

    /** Makes every volume removal fail. */
    public boolean leaderless;

    /** The reasons for leftover data that volume removals report. */
    public final List<String> volumeLeftovers = new ArrayList<>();

    public final FakeConfigs configs = new FakeConfigs();
    public final FakeSecrets secrets = new FakeSecrets();
    public final List<LogMessage> logs = new ArrayList<>();
    public final List<String> logWarnings = new ArrayList<>();
    public final List<String> rolledBack = new ArrayList<>();
    public final List<Events.Event> events = new ArrayList<>();
    public final FakeCluster cluster = new FakeCluster();
    public final FakeTaskAccess taskAccess = new FakeTaskAccess();
    public final FakeBackups backups = new FakeBackups();
    public final FakeRegistries registries = new FakeRegistries();
    public final FakePlugins plugins = new FakePlugins(nodes);
    public final FakeUpgrades upgrades = new FakeUpgrades();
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

    private static <T> T find(
            String kind, List<T> objects, String reference, Function<T, String> id, Function<T, String> name) {
        return objects.stream()
                .filter(object ->
                        id.apply(object).equals(reference) || name.apply(object).equals(reference))
                .findFirst()
                .orElseThrow(() -> SkepException.user("NOT_FOUND", "no such " + kind + ": " + reference, ""));
    }

    private static <T> String name(T object, Function<T, Annotations> annotations) {
        return annotations.apply(object).getName();
    }

    @Override
    public SwarmUsers users() {
        return change -> {
            if (userChangeError != null) {
                throw userChangeError;
            }
            userChanges.add(change);
            return userResult;
        };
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
        return backups;
    }

    @Override
    public Services services() {
        return new Services() {
            @Override
            public List<Service> list() {
                return services;
            }

            @Override
            public Service get(String reference) {
                return find("service", services, reference, Service::getId, service -> service.getSpec()
                        .getAnnotations()
                        .getName());
            }

            @Override
            public Service create(ServiceSpec spec, Requester by) {
                Service service = Fakes.service(spec.getAnnotations().getName(), 1).toBuilder()
                        .setSpec(spec)
                        .build();
                services.add(service);
                return service;
            }

            @Override
            public Service update(String id, long version, ServiceSpec spec, Requester by) {
                if (conflicts-- > 0) {
                    throw SkepException.state("OUT_OF_SEQUENCE", "update out of sequence", "");
                }
                Service service = get(id).toBuilder()
                        .setPreviousSpec(get(id).getSpec())
                        .setSpec(spec)
                        .build();
                services.removeIf(s -> s.getId().equals(id));
                services.add(service);
                afterServiceUpdate.run();
                return service;
            }

            @Override
            public Service rollback(String id, long version, OptionalLong revision, Requester by) {
                rolledBack.add(id + (revision.isPresent() ? " to " + revision.getAsLong() : ""));
                return get(id);
            }

            @Override
            public List<Revision> history(String reference) {
                return revisions;
            }

            @Override
            public void remove(String reference) {
                services.remove(get(reference));
            }

            @Override
            public List<Explanation> explain(String reference) {
                return List.of(new Explanation(
                        "task1x1aaaaaaaaaaaaaaaaaa",
                        get(reference).getSpec().getAnnotations().getName() + ".1",
                        List.of("a", "b")));
            }
        };
    }

    @Override
    public FakeStacks stacks() {
        return stacks;
    }

    @Override
    public ServiceChanges changes() {
        return changes;
    }

    @Override
    public LocalTasks localTasks() {
        throw new UnsupportedOperationException("commands read tasks from the leader");
    }

    @Override
    public Tasks tasks() {
        return new Tasks() {
            @Override
            public Map<String, TaskCounts> counts() {
                return ServiceTasks.count(services().list(), tasks, nodes().list()).stream()
                        .collect(Collectors.toMap(TaskCounts::getServiceId, counts -> counts));
            }

            @Override
            public List<Task> list() {
                return tasks;
            }

            @Override
            public List<Task> ofService(String serviceId) {
                return allOfService(serviceId).stream()
                        .filter(task -> !PreStartSteps.isStep(task))
                        .toList();
            }

            @Override
            public List<Task> allOfService(String serviceId) {
                return tasks.stream()
                        .filter(task -> task.getServiceId().equals(serviceId))
                        .toList();
            }

            @Override
            public List<Task> onNode(String nodeId) {
                return tasks.stream()
                        .filter(task -> task.getNodeId().equals(nodeId))
                        .toList();
            }

            @Override
            public Task get(String reference) {
                return find("task", tasks, reference, Task::getId, Task::getId);
            }
        };
    }

    @Override
    public Nodes nodes() {
        return new Nodes() {
            @Override
            public List<Node> list() {
                return nodes;
            }

            @Override
            public Node get(String reference) {
                return reference.equals("self")
                        ? nodes.get(0)
                        : find("node", nodes, reference, Node::getId, node -> node.getDescription()
                                .getHostname());
            }

            @Override
            public Node update(String id, long version, NodeSpec spec, boolean force) {
                if (hasLastCopy && !force) {
                    throw SkepException.state(Nodes.LAST_COPY, "the node has the last copy", "");
                }
                if (!nodeUpdateErrors.isEmpty()) {
                    String code = nodeUpdateErrors.remove();
                    throw SkepException.state(code, code, "");
                }
                Node.Builder changed = get(id).toBuilder().setSpec(spec);
                if (roleChangeBlocker.isEmpty()) {
                    changed.setRole(spec.getDesiredRole());
                    changed.getManagerStatusBuilder().setReachability(RaftMemberStatus.Reachability.REACHABLE);
                } else {
                    changed.getStatusBuilder().setMessage(roleChangeBlocker);
                }
                Node node = changed.build();
                nodes.replaceAll(n -> n.getId().equals(id) ? node : n);
                return node;
            }

            @Override
            public void remove(String reference, boolean force) {
                Node node = get(reference);
                if (!force && node.getStatus().getState() != NodeStatus.State.DOWN) {
                    throw SkepException.state("NODE_NOT_DOWN", "node " + reference + " is not down", "");
                }
                nodes.remove(node);
            }
        };
    }

    @Override
    public Networks networks() {
        return new Networks() {
            @Override
            public List<Network> list() {
                return networks;
            }

            @Override
            public Network get(String reference) {
                return find(
                        "network",
                        networks,
                        reference,
                        Network::getId,
                        n -> name(n, o -> o.getSpec().getAnnotations()));
            }

            @Override
            public Network create(NetworkSpec spec) {
                Network network = Network.newBuilder()
                        .setId("net" + spec.getAnnotations().getName())
                        .setSpec(spec)
                        .setSpansSwarm(spec.getDriverConfig().getName().equals("overlay"))
                        .build();
                networks.add(network);
                return network;
            }

            @Override
            public void remove(String reference) {
                Network network = get(reference);
                if (networksInUse.contains(network.getSpec().getAnnotations().getName())) {
                    throw SkepException.state("IN_USE", "network " + reference + " is in use", "");
                }
                if (networksInUseBriefly.remove(
                        network.getSpec().getAnnotations().getName())) {
                    throw SkepException.state("IN_USE_BRIEFLY", "network " + reference + " is in use", "");
                }
                networks.remove(network);
            }

            @Override
            public List<NetworkPath> check(String reference) {
                return paths;
            }
        };
    }

    @Override
    public Volumes volumes() {
        return new Volumes() {
            @Override
            public List<Volume> list() {
                return List.copyOf(volumes);
            }

            @Override
            public Volume get(String reference) {
                return find(
                        "volume",
                        volumes,
                        reference,
                        Volume::getId,
                        v -> name(v, o -> o.getSpec().getAnnotations()));
            }

            @Override
            public Volume create(VolumeSpec spec) {
                Volume volume = Volume.newBuilder().setId("vol").setSpec(spec).build();
                volumes.add(volume);
                return volume;
            }

            @Override
            public Volume update(UpdateVolumeRequest request) {
                volumeUpdates.add(request);
                return get(request.getReference());
            }

            @Override
            public List<Volume> findCopies(List<Volume> asked, boolean onlyUnused) {
                return asked.stream()
                        .filter(volume -> !onlyUnused || !mountedVolumes.contains(Names.of(volume)))
                        .toList();
            }

            /** The stored volume is the result of the move. */
            @Override
            public List<Volume> move(String reference, String node) {
                return List.of(get(reference).toBuilder()
                        .setMove(VolumeMove.newBuilder().setId("move").setToNodeId(node))
                        .build());
            }

            @Override
            public List<String> remove(RemoveVolumeRequest request) {
                String reference = request.getReference();
                volumeRemovals.add(request);
                Volume volume = get(reference);
                if (mountedVolumes.contains(name(volume, v -> v.getSpec().getAnnotations()))) {
                    throw SkepException.state(ErrorCodes.IN_USE, "volume " + reference + " is in use", "");
                }
                if (brokenVolumes.contains(name(volume, v -> v.getSpec().getAnnotations()))) {
                    throw SkepException.external("VOLUME_REMOVAL_FAILED", "the disk is broken", "", null);
                }
                if (leaderless) {
                    throw SkepException.state(ErrorCodes.NO_LEADER, "no leader", "");
                }
                volumes.remove(volume);
                return volumeLeftovers;
            }
        };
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
    public FakeUpgrades upgrades() {
        return upgrades;
    }

    @Override
    public FakePlugins plugins() {
        return plugins;
    }

    @Override
    public Registries registries() {
        return registries;
    }

    @Override
    public Images images() {
        return registries;
    }

    @Override
    public Logs logs() {
        return (String reference, Logs.Query query, Consumer<LogMessage> sink, Consumer<String> warnings) -> {
            logSource = reference;
            logQuery = query;
            logWarnings.forEach(warnings);
            logs.forEach(sink);
        };
    }

    @Override
    public TaskAccess taskAccess() {
        return taskAccess;
    }

    @Override
    public Clusters clusters() {
        return cluster;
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
