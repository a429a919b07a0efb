package org.skep.orchestrator.upgrade;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.skep.protocol.Cluster;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.upgrade.Upgrade;
import org.skep.rules.UpgradeOrder;
import org.skep.store.Change;
import org.skep.store.Consensus;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the next step of an upgrade once the swarm has been healthy for a few seconds. A problem that blocks the
 * upgrade for a minute is recorded in {@code Upgrade.obstacle}. The upgrade continues when the problem is resolved.
 */
final class UpgradeReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeReconciler.class);

    /**
     * The interval between health checks. Waiting times are counted in polls instead of clock time, so that a clock
     * jump cannot start a step early.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final int HEALTHY_POLLS = 3;

    /**
     * Replaces {@link #HEALTHY_POLLS} while nodes may still be stopping for the previous upgrade
     * ({@code Upgrade.stopping}). A daemon has nine seconds to stop, and may appear healthy during that time.
     */
    private static final int HEALTHY_POLLS_WHILE_STOPPING = 15;

    private static final int BLOCKED_POLLS_BEFORE_REPORT = 60;

    private final Store store;
    private final Supplier<Consensus.Status> raftStatus;
    private Timers timers;
    private boolean polling;
    private Timestamp currentUpgradeStart = Timestamp.getDefaultInstance();
    private int healthyPolls;
    private int blockedPolls;

    UpgradeReconciler(Store store, Supplier<Consensus.Status> raftStatus) {
        this.store = store;
        this.raftStatus = raftStatus;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) {
        polling = false;
        startPolling(view);
    }

    @Override
    public void changed(View view, List<Change> changes) {
        startPolling(view);
    }

    private void startPolling(View view) {
        if (!polling && activeUpgrade(view).isPresent()) {
            polling = true;
            healthyPolls = 0;
            blockedPolls = 0;
            timers.after(POLL_INTERVAL, this::poll);
        }
    }

    private static Optional<Upgrade> activeUpgrade(View view) {
        return view.cluster().map(Cluster::getUpgrade).filter(UpgradeOrder::underWay);
    }

    private void poll() throws InterruptedException {
        View view = store.view();
        Optional<Upgrade> upgrade = activeUpgrade(view);
        polling = upgrade.isPresent();
        if (polling) {
            timers.after(POLL_INTERVAL, this::poll);
            evaluate(view, upgrade.get());
        }
    }

    private void evaluate(View view, Upgrade upgrade) throws InterruptedException {
        if (!upgrade.getStartedAt().equals(currentUpgradeStart)) {
            // Another upgrade has replaced the previous one.
            currentUpgradeStart = upgrade.getStartedAt();
            healthyPolls = 0;
            blockedPolls = 0;
        }
        Consensus.Status status = raftStatus.get();
        List<List<Node>> steps = new UpgradeOrder(upgrade.getTo().getVersion(), status.self())
                .steps(view.nodes().all());
        UpgradeHealth health = new UpgradeHealth(view, upgrade, status);
        // In a rollback, start with the managers that have dropped out of the quorum, because the other steps would
        // wait for those managers.
        List<Node> nodesToRestart = steps.stream()
                .filter(step -> upgrade.getRollback() && health.areInactiveManagers(step))
                .findFirst()
                .orElse(steps.isEmpty() ? List.of() : steps.get(0));
        String blocker = health.findBlocker(nodesToRestart);
        if (blocker.isEmpty()) {
            healthyPolls++;
            if (healthyPolls >= (upgrade.getStoppingCount() == 0 ? HEALTHY_POLLS : HEALTHY_POLLS_WHILE_STOPPING)) {
                healthyPolls = 0;
                blockedPolls = 0;
                step(view, upgrade, nodesToRestart);
            } else if (!upgrade.getObstacle().isEmpty()) {
                updateUpgrade(upgrade, changed -> changed.clearObstacle());
            }
        } else {
            healthyPolls = 0;
            blockedPolls++;
            // Replace a stored blocker at once. A new leader counts polls from zero, and would otherwise leave an
            // outdated blocker in the store.
            boolean report = blockedPolls >= BLOCKED_POLLS_BEFORE_REPORT
                    || !upgrade.getObstacle().isEmpty();
            if (report && !blocker.equals(upgrade.getObstacle())) {
                LOG.warn("The upgrade to {} is blocked: {}", upgrade.getTo().getVersion(), blocker);
                updateUpgrade(upgrade, changed -> changed.setObstacle(blocker));
            }
        }
    }

    private void step(View view, Upgrade upgrade, List<Node> nodesToRestart) throws InterruptedException {
        if (nodesToRestart.isEmpty()) {
            LOG.info("The upgrade to {} is complete", upgrade.getTo().getVersion());
            updateUpgrade(
                    upgrade,
                    changed -> changed.clearRestarting()
                            .clearStopping()
                            .clearObstacle()
                            .clearLacking()
                            .setFinishedAt(Times.timestamp(timers.now())));
            return;
        }
        LOG.info(
                "Restarting nodes with version {}: {}",
                upgrade.getTo().getVersion(),
                nodesToRestart.stream().map(Names::of).toList());
        updateUpgrade(upgrade, changed -> {
            if (upgrade.getSteps() == 0) {
                changed.clearLacking().addAllLacking(UpgradeHealth.degradedServices(view));
            }
            changed.setSteps(upgrade.getSteps() + 1)
                    .clearObstacle()
                    .clearStopping()
                    .clearRestarting()
                    .addAllRestarting(nodesToRestart.stream().map(Node::getId).toList());
        });
    }

    /** Changes the upgrade unless a user has changed it concurrently. */
    private void updateUpgrade(Upgrade upgrade, Consumer<Upgrade.Builder> modification) throws InterruptedException {
        store.update(tx -> {
            tx.cluster().filter(cluster -> cluster.getUpgrade().equals(upgrade)).ifPresent(cluster -> {
                Cluster.Builder changed = cluster.toBuilder();
                modification.accept(changed.getUpgradeBuilder());
                tx.update(changed.build());
            });
            return null;
        });
    }

    @Override
    public String toString() {
        return "upgrades";
    }
}
