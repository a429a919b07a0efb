package org.skep.pki.authority;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.pki.RootRotation;
import org.skep.protocol.Cluster;
import org.skep.protocol.IssuanceStatus;
import org.skep.protocol.IssuanceStatus.State;
import org.skep.protocol.Node;
import org.skep.protocol.RootCA;
import org.skep.store.Change;
import org.skep.store.Store;
import org.skep.store.View;
import org.skep.store.loop.Batches;
import org.skep.store.loop.Reconciler;
import org.skep.store.loop.Timers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a root CA rotation: requests certificate renewals in batches, and completes the rotation when all nodes have
 * renewed. A node that is down blocks the rotation, because the node could not reconnect once the old root is removed.
 */
final class RootRotationReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(RootRotationReconciler.class);
    private static final int BATCH_SIZE = 30;
    private static final Duration BATCH_INTERVAL = Duration.ofSeconds(3);
    private static final Duration COMPLETION_CHECK_DELAY = Duration.ofMillis(250);
    private static final Duration MIN_REQUEST_INTERVAL_PER_NODE = Duration.ofMinutes(1);

    private final Store store;
    private final Map<String, Instant> lastRequested = new HashMap<>();
    private Timers timers;
    private boolean batchScheduled;
    private boolean completionCheckScheduled;

    RootRotationReconciler(Store store) {
        this.store = store;
    }

    @Override
    public void attach(Timers clock) {
        timers = clock;
    }

    @Override
    public void resync(View view) throws InterruptedException {
        batchScheduled = false;
        completionCheckScheduled = false;
        lastRequested.clear();
        changed(view, List.of());
    }

    @Override
    public void changed(View view, List<Change> changes) throws InterruptedException {
        if (!isRotating(view)) {
            lastRequested.clear();
            return;
        }
        if (!batchScheduled) {
            batchScheduled = true;
            runBatch();
        } else if (!completionCheckScheduled) {
            completionCheckScheduled = true;
            timers.after(COMPLETION_CHECK_DELAY, this::runCompletionCheck);
        }
    }

    private static boolean isRotating(View view) {
        return view.cluster()
                .filter(cluster -> cluster.getRootCa().hasRootRotation())
                .isPresent();
    }

    private void runBatch() throws InterruptedException {
        View view = store.view();
        if (!isRotating(view)) {
            batchScheduled = false;
            return;
        }
        requestRenewals(view);
        completeIfDone();
        timers.after(BATCH_INTERVAL, this::runBatch);
    }

    private void runCompletionCheck() throws InterruptedException {
        completionCheckScheduled = false;
        completeIfDone();
    }

    private void requestRenewals(View view) throws InterruptedException {
        RootCA root = view.cluster().orElseThrow().getRootCa();
        Instant now = timers.now();
        List<String> batch = new ArrayList<>();
        for (Node node : view.nodes().all()) {
            if (batch.size() == BATCH_SIZE) {
                break;
            }
            Instant last = lastRequested.get(node.getId());
            boolean due = last == null || !now.isBefore(last.plus(MIN_REQUEST_INTERVAL_PER_NODE));
            if (due && issuanceState(node) == State.ISSUED && !RootRotation.isDone(root, node)) {
                batch.add(node.getId());
                lastRequested.put(node.getId(), now);
            }
        }
        Batches.update(
                store,
                batch,
                (tx, id) -> tx.nodes()
                        .get(id)
                        .filter(node -> issuanceState(node) == State.ISSUED)
                        .ifPresent(node -> tx.update(node.toBuilder()
                                .setCertificate(node.getCertificate().toBuilder()
                                        .setStatus(IssuanceStatus.newBuilder().setState(State.ROTATE)))
                                .build())));
    }

    private static State issuanceState(Node node) {
        return node.getCertificate().getStatus().getState();
    }

    private void completeIfDone() throws InterruptedException {
        if (!isDone(store.view())) {
            return;
        }
        boolean completed = store.update(tx -> {
            if (!isDone(tx)) {
                return false;
            }
            Cluster cluster = tx.cluster().orElseThrow();
            tx.update(cluster.toBuilder()
                    .setRootCa(RootRotation.complete(cluster.getRootCa()))
                    .build());
            return true;
        });
        if (completed) {
            LOG.info("Root CA rotation is complete: all nodes have new certificates, and the join tokens were rotated");
        }
    }

    private static boolean isDone(View view) {
        return isRotating(view)
                && view.nodes().all().stream()
                        .allMatch(node ->
                                RootRotation.isDone(view.cluster().orElseThrow().getRootCa(), node));
    }

    @Override
    public String toString() {
        return "root CA rotation";
    }
}
