package org.skep.agent.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.agent.state.TaskStateStore;
import org.skep.api.file.DurableFile;
import org.skep.api.network.NetworkMap;
import org.skep.api.network.SwarmNetworks;
import org.skep.api.node.NodeConfig;
import org.skep.api.node.SwarmMembership;
import org.skep.protocol.AssignedNetworks;
import org.skep.protocol.Assignment;
import org.skep.protocol.AssignmentChange;
import org.skep.protocol.AssignmentChange.AssignmentAction;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.network.HostPeer;
import org.skep.store.loop.Loop;
import org.skep.store.loop.ThreadLoops;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the overlay network topology that managers send, and stores it on disk across daemon restarts. */
@Component(service = {SwarmNetworks.class, AssignedNetworks.class, NetworkMapCache.class})
@SatisfyingConditionTarget("(osgi.condition.id=skep.worker)")
public final class NetworkMapCache implements SwarmNetworks, AssignedNetworks {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkMapCache.class);

    /** Batches writes, because a large swarm changes often. After a crash, the next session corrects stale data. */
    private static final Duration SAVE_DELAY = Duration.ofSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Path file;
    private final Loop loop;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<Supplier<Optional<NetworkMap>>> appliedMaps = new CopyOnWriteArrayList<>();

    private final List<StopDelay> stopDelays = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final Map<String, AssignmentChange> assignments = new HashMap<>();
    private final Map<String, Network> localNetworks = new HashMap<>();
    private final Set<String> changedIds = new HashSet<>();
    private boolean topologyComplete;
    private boolean savePending;
    private boolean cleared;

    private volatile NetworkMap map;
    private volatile boolean receivedSinceStart;
    private volatile List<JoinedContainer> containers = List.of();

    @Activate
    public NetworkMapCache(@Reference NodeConfig config, @Reference SwarmMembership membership) {
        this(config.stateDir(), membership, new ThreadLoops().open("agent-network-map"));
    }

    public NetworkMapCache(Path stateDir, SwarmMembership membership, Loop loop) {
        this.file = TaskStateStore.networksFile(stateDir, membership);
        this.loop = loop;
        this.map = new NetworkMap(membership.nodeId(), Map.of(), Map.of(), Map.of(), Map.of());
        load();
    }

    @Override
    public NetworkMap now() {
        return map;
    }

    @Override
    public synchronized Optional<Network> network(String id) {
        return Optional.ofNullable(assignments.get(id))
                .map(change -> change.getAssignment().getNetwork().getNetwork())
                .or(() -> Optional.ofNullable(localNetworks.get(id)));
    }

    @Override
    public synchronized List<HostPeer> peers() {
        return assignments.values().stream()
                .map(AssignmentChange::getAssignment)
                .filter(Assignment::hasPeer)
                .map(Assignment::getPeer)
                .toList();
    }

    @Override
    public String nodeId() {
        return map.nodeId();
    }

    /** Whether a manager has sent the whole topology since this cache was created. Until then, the map is from disk. */
    @Override
    public boolean isCurrent() {
        return receivedSinceStart;
    }

    @Override
    public Follower follow(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public Follower follow(Runnable listener, Supplier<Optional<NetworkMap>> applied) {
        appliedMaps.add(applied);
        listeners.add(listener);
        return () -> {
            listeners.remove(listener);
            appliedMaps.remove(applied);
        };
    }

    @Override
    public Follower delayStops(StopDelay delay) {
        stopDelays.add(delay);
        return () -> stopDelays.remove(delay);
    }

    /** Whether a proxy delays the stop signal of a task that has waited for this time. */
    public boolean delaysStop(Task task, Duration waited) {
        return stopDelays.stream()
                .anyMatch(delay -> waited.compareTo(delay.limit(task.getServiceId(), task.getId())) < 0);
    }

    /** Whether this host's DNS server, load balancing rules or proxies may still send new connections to the task. */
    public boolean mayRouteTo(String taskId) {
        return isServing(map, taskId)
                || appliedMaps.stream()
                        .anyMatch(applied -> applied.get()
                                .map(routes -> isServing(routes, taskId))
                                .orElse(true));
    }

    private static boolean isServing(NetworkMap map, String taskId) {
        NetworkMap.Task task = map.tasks().get(taskId);
        return task != null && task.serving();
    }

    /** Sets the list of this host's standalone containers on overlay networks. Called by network drivers. */
    @Override
    public void joined(List<JoinedContainer> all) {
        if (!all.equals(containers)) {
            containers = List.copyOf(all);
            listeners.forEach(loop::execute);
        }
    }

    /** The standalone containers of this host that are attached to overlay networks. */
    public List<JoinedContainer> containers() {
        return containers;
    }

    /**
     * Applies an assignment message from a manager. After a COMPLETE message, the old map stays in effect until the
     * manager sets {@code networks_told}, which means that the whole new topology has been sent. A manager without
     * overlay support never sets that field, so the old map then stays indefinitely.
     */
    public void update(AssignmentsMessage message) {
        boolean changed = apply(message);
        if (!receivedSinceStart && isComplete()) {
            receivedSinceStart = true;
            changed = true;
        }
        if (changed) {
            listeners.forEach(loop::execute);
        }
    }

    private synchronized boolean isComplete() {
        return topologyComplete;
    }

    /** @return whether the map changed */
    private synchronized boolean apply(AssignmentsMessage message) {
        if (cleared) {
            return false;
        }
        if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
            changedIds.addAll(assignments.keySet());
            assignments.clear();
            localNetworks.clear();
            topologyComplete = false;
        }
        for (AssignmentChange change : message.getChangesList()) {
            change.getAssignment().getTask().getNetworksList().stream()
                    .map(NetworkAttachment::getNetwork)
                    .filter(network -> !network.getSpansSwarm())
                    .forEach(network -> localNetworks.put(network.getId(), network));
            id(change.getAssignment()).ifPresent(id -> {
                changedIds.add(id);
                if (change.getAction() == AssignmentAction.UPDATE) {
                    assignments.put(id, change);
                } else {
                    assignments.remove(id);
                }
            });
        }
        topologyComplete |= message.getNetworksTold();
        return topologyComplete && rebuildMap();
    }

    private boolean rebuildMap() {
        NetworkMap before = map;
        NetworkMap after = new NetworkMap(
                before.nodeId(),
                applyChanges(before.networks(), NetworkMapper::network),
                applyChanges(before.hosts(), NetworkMapper::host),
                applyChanges(before.services(), NetworkMapper::service),
                applyChanges(before.tasks(), NetworkMapper::task));
        changedIds.clear();
        if (after.networks() == before.networks()
                && after.hosts() == before.hosts()
                && after.services() == before.services()
                && after.tasks() == before.tasks()) {
            return false;
        }
        map = after;
        if (!savePending) {
            savePending = true;
            loop.after(SAVE_DELAY, this::save);
        }
        return true;
    }

    /** Returns {@code before} itself if no entry changed, so that callers can compare maps by identity. */
    private <T> Map<String, T> applyChanges(Map<String, T> before, Function<Assignment, Optional<T>> mapper) {
        Map<String, T> after = null;
        for (String id : changedIds) {
            T old = before.get(id);
            T updated = Optional.ofNullable(assignments.get(id))
                    .flatMap(change -> mapper.apply(change.getAssignment()))
                    .orElse(null);
            if (!Objects.equals(old, updated)) {
                after = after == null ? new HashMap<>(before) : after;
                if (updated == null) {
                    after.remove(id);
                } else {
                    after.put(id, updated);
                }
            }
        }
        return after == null ? before : Collections.unmodifiableMap(after);
    }

    private static Optional<String> id(Assignment assignment) {
        return switch (assignment.getItemCase()) {
            case NETWORK -> Optional.of(assignment.getNetwork().getNetwork().getId());
            case PEER -> Optional.of(assignment.getPeer().getNodeId());
            case NAMED_SERVICE -> Optional.of(assignment.getNamedService().getId());
            case NAMED_TASK -> Optional.of(assignment.getNamedTask().getId());
            default -> Optional.empty();
        };
    }

    private void load() {
        try {
            apply(AssignmentsMessage.parseFrom(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            LOG.debug("no network topology is stored yet", e);
        } catch (IOException e) {
            LOG.warn("cannot read {}; a manager will resend the network topology: {}", file, e.toString());
        }
        savePending = false;
    }

    private void save() {
        AssignmentsMessage all;
        synchronized (this) {
            if (!savePending) {
                return;
            }
            savePending = false;
            if (cleared || !topologyComplete) {
                return;
            }
            all = AssignmentsMessage.newBuilder()
                    .addAllChanges(assignments.values())
                    .setNetworksTold(true)
                    .build();
        }
        try {
            DurableFile.write(file, all.toByteArray());
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", file, e.toString());
        }
    }

    /** Clears the cache permanently when the node leaves its swarm. */
    public void clear() {
        update(AssignmentsMessage.newBuilder().setNetworksTold(true).build());
        synchronized (this) {
            cleared = true;
        }
    }

    @Deactivate
    public void close() throws InterruptedException {
        loop.shutdown(CLOSE_TIMEOUT);
        save();
    }
}
