package org.skep.dispatcher.liveness;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.skep.api.SkepException;
import org.skep.api.util.Backoff;
import org.skep.daemon.Endpoint;
import org.skep.protocol.Node;
import org.skep.store.View;

/**
 * Decides whether the host of a silent node is down. The kernel responds to a TCP probe even if the host is overloaded
 * or the daemon is frozen, which distinguishes a failed host from a slow one.
 *
 * <p>Managers must be reachable, but a worker's firewall may drop all probes. A worker's host therefore counts as down
 * only if it responded to a baseline probe while the node had a session. The result is stored in the node's status, because a worker that fails together with the leader never has a session with the next leader. Confined to the dispatcher loop.
 */
public final class HostFailureDetector {

    /** The result of a failure probe expires after this time. */
    private static final Duration PROBE_VALIDITY = Duration.ofSeconds(3);

    /** Limits concurrent baseline probes, because all nodes register with a new leader at once. */
    private static final int MAX_BASELINE_PROBES = 16;

    /**
     * Retries use at most this many of the {@link #MAX_BASELINE_PROBES} slots, so that hosts behind firewalls do not
     * delay the probes of new nodes.
     */
    private static final int MAX_BASELINE_RETRIES = MAX_BASELINE_PROBES / 2;

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));

    /** If another manager does not report its probe result within this time, the probe counts as failed. */
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(2);

    private final HostProbe probe;
    private final RemoteProbes remote;
    private final Map<String, FailureProbe> failureProbes = new HashMap<>();
    private final Map<String, BaselineProbe> baselineProbes = new HashMap<>();
    private final List<CompletableFuture<Boolean>> runningBaselineProbes = new ArrayList<>();

    /**
     * The probes of a host that is suspected to be down.
     *
     * @param result the result of the leader's own probe
     * @param remoteResults the results of the other managers' probes
     */
    private record FailureProbe(
            Instant startedAt, CompletableFuture<Boolean> result, List<CompletableFuture<Boolean>> remoteResults) {

        boolean isUnreachable(Instant now) {
            boolean timedOut = !startedAt.plus(REMOTE_TIMEOUT).isAfter(now);
            return !result.getNow(true) && remoteResults.stream().noneMatch(reached -> reached.getNow(!timedOut));
        }
    }

    /** A probe of a connected node's host, which shows whether that host responds to probes at all. */
    private record BaselineProbe(
            String address, Instant startedAt, Duration retryDelay, CompletableFuture<Boolean> result) {

        boolean isRetryDue(Instant now) {
            return !result.getNow(true) && !startedAt.plus(retryDelay).isAfter(now);
        }
    }

    public HostFailureDetector(HostProbe probe, RemoteProbes remote) {
        this.probe = probe;
        this.remote = remote;
    }

    /**
     * Probes the host of a connected node, at growing intervals, until the host has responded at its current address.
     */
    void probeUntilReachable(String nodeId, View view, Instant now) {
        String address = address(nodeId, view);
        BaselineProbe previous = baselineProbes.get(nodeId);
        boolean retry = previous != null && previous.address().equals(address);
        if (address.isEmpty() || retry && !previous.isRetryDue(now)) {
            return;
        }
        runningBaselineProbes.removeIf(CompletableFuture::isDone);
        if (runningBaselineProbes.size() >= (retry ? MAX_BASELINE_RETRIES : MAX_BASELINE_PROBES)) {
            return;
        }
        endpoint(address).ifPresent(host -> {
            BaselineProbe baseline = new BaselineProbe(
                    address, now, retry ? BACKOFF.next(previous.retryDelay()) : BACKOFF.first(), startProbe(host));
            baselineProbes.put(nodeId, baseline);
            runningBaselineProbes.add(baseline.result());
        });
    }

    /**
     * Returns whether no manager reached the node's host. The first call starts the probes; later calls repeat the
     * probes when the results have expired.
     */
    boolean isHostDown(String nodeId, View view, Instant now) {
        String address = address(nodeId, view);
        Optional<Endpoint> host = endpoint(address);
        if (host.isEmpty() || !normallyResponds(nodeId, view)) {
            return false;
        }
        FailureProbe last = failureProbes.get(nodeId);
        boolean stale = last != null
                && last.result().isDone()
                && !last.startedAt().plus(PROBE_VALIDITY).isAfter(now);
        if (last == null || stale) {
            // All managers probe at the same time, so that asking the others does not delay the decision.
            last = new FailureProbe(now, startProbe(host.get()), remote.probe(nodeId, host.get()));
            failureProbes.put(nodeId, last);
        }
        return last.isUnreachable(now);
    }

    private boolean normallyResponds(String nodeId, View view) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> isManager(node) || probedAddress(node).equals(address(node)))
                .isPresent();
    }

    /**
     * Returns the address at which a worker's host has responded to a baseline probe, or an empty string. The stored
     * result applies until this leader has its own result.
     */
    String probedAddress(Node node) {
        BaselineProbe baseline = baselineProbes.get(node.getId());
        if (isManager(node)
                || baseline == null
                || !baseline.result().isDone()
                || !baseline.address().equals(address(node))) {
            return node.getStatus().getProbedAddr();
        }
        return baseline.result().getNow(false) ? baseline.address() : "";
    }

    static boolean isManager(Node node) {
        return !node.getManagerStatus().getAddr().isEmpty();
    }

    /** Discards the failure probe of a node that has sent a heartbeat or was marked down. */
    void clearSuspicion(String nodeId) {
        failureProbes.remove(nodeId);
    }

    /**
     * Discards the node's failure probe. Also discards a failed baseline probe, because the host may have been switched
     * off during that probe.
     */
    void onSessionOpened(String nodeId) {
        clearSuspicion(nodeId);
        baselineProbes.computeIfPresent(
                nodeId, (id, baseline) -> baseline.result().getNow(false) ? baseline : null);
    }

    void remove(String nodeId) {
        failureProbes.remove(nodeId);
        baselineProbes.remove(nodeId);
    }

    private CompletableFuture<Boolean> startProbe(Endpoint address) {
        return probe.mayBeReachable(address).toCompletableFuture();
    }

    /** Returns an empty string if the address is unknown. */
    private static String address(String nodeId, View view) {
        return view.nodes().get(nodeId).map(HostFailureDetector::address).orElse("");
    }

    private static String address(Node node) {
        String managerAddress = node.getManagerStatus().getAddr();
        return managerAddress.isEmpty() ? node.getStatus().getAddr() : managerAddress;
    }

    private static Optional<Endpoint> endpoint(String address) {
        try {
            return address.isEmpty() ? Optional.empty() : Optional.of(Endpoint.parse(address, Endpoint.MANAGER_PORT));
        } catch (SkepException e) {
            return Optional.empty();
        }
    }
}
