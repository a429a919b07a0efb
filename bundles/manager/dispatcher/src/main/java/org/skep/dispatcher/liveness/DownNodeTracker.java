package org.skep.dispatcher.liveness;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.dispatcher.session.HeartbeatTimeouts;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.NodeStatus.State;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Loop.Timer;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks nodes without a session as DOWN after a grace period, and marks those nodes' tasks as ORPHANED a day later. A
 * new leader has no sessions yet, so a longer grace period applies, except for a node whose host is unreachable.
 */
public final class DownNodeTracker {

    private static final Logger LOG = LoggerFactory.getLogger(DownNodeTracker.class);

    private static final Duration ORPHAN_TIMEOUT = Duration.ofHours(24);

    /**
     * The grace period for a node that restarts for an upgrade. The first start of a new version is slow, and the
     * node's tasks keep running meanwhile.
     */
    private static final Duration UPGRADE_GRACE_PERIOD = Duration.ofMinutes(2);

    /**
     * A manager is marked down after this time if there is no Raft contact with the manager and the manager's host does
     * not respond to TCP probes. A manager that only restarts is not affected, because the host still responds.
     */
    private static final Duration UNREACHABLE_MANAGER_TIMEOUT = Duration.ofMillis(1_500);

    /**
     * Probes start this long before their result is needed. A new leader therefore does not probe the nodes that
     * reconnect promptly.
     */
    private static final Duration PROBE_LEAD_TIME = Duration.ofMillis(2_500);

    private final Store store;
    private final LivenessState liveness;
    private final Supplier<CompletionStage<Void>> barrier;
    private final Map<String, Disconnection> disconnected = new HashMap<>();
    private final Map<String, Timer> orphanTimers = new HashMap<>();

    private Timers timers;

    /**
     * The grace period of a node without a session. The node is marked down unless it opens a session in time. Time
     * during which the leader was paused does not count.
     *
     * @param since the last contact, or the time when the leader began to wait
     * @param grace the grace period, measured from {@code since}
     * @param hostDownGrace the grace period that applies if the host is unreachable; empty if the host is not suspected
     */
    private record Disconnection(Instant since, Duration grace, Optional<Duration> hostDownGrace) {
        Disconnection withHostDownGrace(Optional<Duration> shorterGrace) {
            return new Disconnection(since, grace, shorterGrace);
        }
    }

    /** @param barrier confirms that this manager is still the leader */
    public DownNodeTracker(Store store, LivenessState liveness, Supplier<CompletionStage<Void>> barrier) {
        this.barrier = barrier;
        this.store = store;
        this.liveness = liveness;
    }

    public void attach(Timers loopTimers) {
        timers = loopTimers;
    }

    public void resync(View view, Set<String> connected) throws InterruptedException {
        disconnected.clear();
        orphanTimers.clear();
        HeartbeatTimeouts timeouts = HeartbeatTimeouts.of(view);
        List<String> readyNodes = new ArrayList<>();
        for (Node node : view.nodes().all()) {
            nodeChanged(node);
            if (!connected.contains(node.getId()) && node.getStatus().getState() != State.DOWN) {
                startGracePeriod(node.getId(), timeouts.longGrace());
                if (!HostFailureDetector.isManager(node)) {
                    disconnected.computeIfPresent(
                            node.getId(),
                            (id, disconnection) -> disconnection.withHostDownGrace(Optional.of(timeouts.heartbeat())));
                }
                if (node.getStatus().getState() == State.READY) {
                    readyNodes.add(node.getId());
                }
            }
        }
        Batches.update(
                store,
                readyNodes,
                (tx, id) -> tx.nodes()
                        .get(id)
                        .filter(node -> node.getStatus().getState() == State.READY)
                        .ifPresent(node -> tx.update(
                                withState(node, State.UNKNOWN, "no heartbeat since the current leader was elected"))));
    }

    /** Starts the grace period of a node whose session has ended. */
    public void startGracePeriod(String nodeId, Duration grace) {
        Duration effectiveGrace = !grace.isZero() && isUpgrading(nodeId) ? max(grace, UPGRADE_GRACE_PERIOD) : grace;
        track(nodeId, new Disconnection(timers.now(), effectiveGrace, Optional.empty()));
    }

    /** Whether an upgrade has instructed the node to restart, and the node has not finished restarting. */
    private boolean isUpgrading(String nodeId) {
        View view = store.view();
        Upgrade upgrade = view.cluster().map(Cluster::getUpgrade).orElse(Upgrade.getDefaultInstance());
        return upgrade.getStoppingList().contains(nodeId)
                || upgrade.getRestartingList().contains(nodeId)
                        && view.nodes()
                                .get(nodeId)
                                .map(Node::getDescription)
                                .filter(description ->
                                        description.getNextVersion().getStarting()
                                                || !description
                                                        .getSkepVersion()
                                                        .equals(upgrade.getTo().getVersion()))
                                .isPresent();
    }

    /**
     * Starts the grace period of a node that was already silent before its session ended. The silence counts toward the
     * period.
     *
     * @param silence the time since the last contact
     * @param hostDownGrace the grace period that applies if the host is unreachable
     */
    public void startGracePeriod(String nodeId, Duration grace, Duration silence, Duration hostDownGrace) {
        track(nodeId, new Disconnection(timers.now().minus(silence), grace, Optional.of(hostDownGrace)));
    }

    private void track(String nodeId, Disconnection disconnection) {
        disconnected.put(nodeId, disconnection);
        if (disconnection.grace().isZero()) {
            timers.after(Duration.ZERO, () -> {
                if (disconnection.equals(disconnected.get(nodeId))) {
                    markDown(nodeId);
                }
            });
        }
    }

    /** Replaces the grace period of a disconnected node, after the node reported why its session ended. */
    public void restartGracePeriod(String nodeId, Duration grace) {
        if (disconnected.containsKey(nodeId)) {
            startGracePeriod(nodeId, grace);
        }
    }

    /** Restarts the grace period: a node that tries to register is alive, even if its registration is rejected. */
    public void onRegistrationAttempt(String nodeId) {
        liveness.clearSuspicion(nodeId);
        disconnected.computeIfPresent(
                nodeId,
                (id, disconnection) -> new Disconnection(timers.now(), disconnection.grace(), Optional.empty()));
    }

    public void onSessionOpened(String nodeId) {
        disconnected.remove(nodeId);
        liveness.onSessionOpened(nodeId);
    }

    /** Stores the changed results of the baseline probes of the connected nodes, for the next leader. */
    public void storeProbeResults(View view, Set<String> connected) throws InterruptedException {
        Map<String, String> changed = new HashMap<>();
        for (String nodeId : connected) {
            view.nodes().get(nodeId).ifPresent(node -> {
                String address = liveness.probedAddress(node);
                if (!address.equals(node.getStatus().getProbedAddr())) {
                    changed.put(nodeId, address);
                }
            });
        }
        if (!changed.isEmpty()) {
            Batches.update(
                    store,
                    List.copyOf(changed.keySet()),
                    (tx, id) -> tx.nodes()
                            .get(id)
                            .ifPresent(node -> tx.update(node.toBuilder()
                                    .setStatus(node.getStatus().toBuilder().setProbedAddr(changed.get(id)))
                                    .build())));
        }
    }

    /** Marks the nodes whose grace period has expired as down. */
    public void checkTimeouts(View view) throws InterruptedException {
        Instant now = timers.now();
        Duration longGrace = HeartbeatTimeouts.of(view).longGrace();
        for (String nodeId : List.copyOf(disconnected.keySet())) {
            Disconnection disconnection = adjustForRaftContact(nodeId, disconnected.get(nodeId), now);
            disconnected.put(nodeId, disconnection);
            Duration elapsed = liveness.elapsedSince(disconnection.since(), now);
            boolean hostDownGraceExpired = disconnection
                    .hostDownGrace()
                    .filter(limit -> elapsed.plus(PROBE_LEAD_TIME).compareTo(limit) >= 0)
                    .filter(limit -> liveness.isHostDown(nodeId, view, now) && elapsed.compareTo(limit) >= 0)
                    .isPresent();
            Duration grace =
                    liveness.hasRaftContact(nodeId) ? max(disconnection.grace(), longGrace) : disconnection.grace();
            if (hostDownGraceExpired || elapsed.compareTo(grace) >= 0) {
                markDown(nodeId);
            }
        }
    }

    /** Adjusts the grace period of a manager, depending on whether other managers have Raft contact with it. */
    private Disconnection adjustForRaftContact(String nodeId, Disconnection disconnection, Instant now) {
        if (liveness.hasRaftContact(nodeId)) {
            return disconnection.withHostDownGrace(Optional.empty());
        }
        if (liveness.hasLostRaftContact(nodeId) && disconnection.hostDownGrace().isEmpty()) {
            return disconnection.withHostDownGrace(Optional.of(
                    liveness.elapsedSince(disconnection.since(), now).plus(UNREACHABLE_MANAGER_TIMEOUT)));
        }
        return disconnection;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private void markDown(String nodeId) throws InterruptedException {
        if (disconnected.remove(nodeId) == null) {
            return;
        }
        liveness.clearSuspicion(nodeId);
        confirmLeadership();
        Instant now = timers.now();
        boolean changed = store.update(tx -> {
            Optional<Node> up =
                    tx.nodes().get(nodeId).filter(node -> node.getStatus().getState() != State.DOWN);
            up.ifPresent(node -> tx.update(markDown(node, now)));
            return up.isPresent();
        });
        if (changed) {
            LOG.warn("Node {} is down", nodeId);
        }
    }

    /**
     * An isolated leader loses all sessions. Its log entry would be committed if that manager were elected again, and
     * would replace healthy tasks.
     */
    private void confirmLeadership() throws InterruptedException {
        try {
            barrier.get().toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SkepException known ? known : new IllegalStateException(e.getCause());
        }
    }

    private static Node markDown(Node node, Instant now) {
        NodeStatus.Builder status = withState(node, State.DOWN, "heartbeat failure").getStatus().toBuilder()
                .setSince(Times.timestamp(now));
        return node.toBuilder().setStatus(status).build();
    }

    private static Node withState(Node node, State state, String message) {
        return node.toBuilder()
                .setStatus(node.getStatus().toBuilder()
                        .setState(state)
                        .setMessage(message)
                        .clearSince())
                .build();
    }

    public void nodeChanged(Node node) {
        String id = node.getId();
        if (node.getStatus().getState() != State.DOWN) {
            cancel(orphanTimers.remove(id));
        } else if (!orphanTimers.containsKey(id)) {
            Instant since = Times.instant(
                    node.getStatus().hasSince()
                            ? node.getStatus().getSince()
                            : node.getMeta().getUpdatedAt());
            Duration remaining = Duration.between(timers.now(), since.plus(ORPHAN_TIMEOUT));
            orphanTimers.put(
                    id, timers.after(remaining.isNegative() ? Duration.ZERO : remaining, () -> orphanTasks(id)));
        }
    }

    public void onNodeRemoved(String nodeId) {
        disconnected.remove(nodeId);
        liveness.remove(nodeId);
        cancel(orphanTimers.remove(nodeId));
    }

    private void orphanTasks(String nodeId) throws InterruptedException {
        List<String> tasks = store.view().tasks().onNode(nodeId).stream()
                .filter(ConstraintRejection::isOnNode)
                .map(Task::getId)
                .toList();
        Instant now = timers.now();
        Batches.update(
                store,
                tasks,
                (tx, id) -> tx.tasks()
                        .get(id)
                        .filter(ConstraintRejection::isOnNode)
                        .ifPresent(task -> tx.update(task.toBuilder()
                                .setStatus(task.getStatus().toBuilder()
                                        .setState(TaskState.ORPHANED)
                                        .setTimestamp(Times.timestamp(now))
                                        .setMessage("its node has been down for too long"))
                                .build())));
    }

    private static void cancel(Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }
}
