package org.skep.dispatcher;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.skep.api.SkepException;
import org.skep.api.node.Endpoint;
import org.skep.protocol.Node;
import org.skep.store.View;

/**
 * Which hosts are gone, among those whose daemons are silent. The kernel of a host that is there answers however busy the
 * host is, or frozen its daemon: that tells a lost host from a slow one. Managers must be reachable; a worker's host may
 * have a firewall that answers nobody, so only one that answered while its daemon was there is missed. Used on the loop.
 */
final class Hosts {

    /** An answer says nothing of what comes later. */
    private static final Duration VALID = Duration.ofSeconds(3);

    /** So many are met at the same time: a new leader meets all at once. */
    private static final int MEETINGS = 16;

    /** Repeated probes use at most this many of those slots, so that hosts behind firewalls do not delay new nodes. */
    private static final int MAX_RETRIES_AT_ONCE = MEETINGS / 2;

    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

    /** A manager that has not responded by then counts as one that did not reach the host. */
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(2);

    private final HostProbe probe;
    private final RemoteProbes remote;
    private final Map<String, Asked> asked = new HashMap<>();
    private final Map<String, Met> met = new HashMap<>();
    private final List<CompletableFuture<Boolean>> runningMeetings = new ArrayList<>();

    /** @param others the results of the other managers */
    private record Asked(Instant at, CompletableFuture<Boolean> answers, List<CompletableFuture<Boolean>> others) {

        boolean unreachable(Instant now) {
            boolean timedOut = !at.plus(REMOTE_TIMEOUT).isAfter(now);
            return !answers.getNow(true) && others.stream().noneMatch(reached -> reached.getNow(!timedOut));
        }
    }

    private record Met(String address, Instant at, Duration retryDelay, CompletableFuture<Boolean> answers) {

        boolean retryDue(Instant now) {
            return !answers.getNow(true) && !at.plus(retryDelay).isAfter(now);
        }

        Duration nextRetryDelay() {
            Duration doubled = retryDelay.multipliedBy(2);
            return doubled.compareTo(MAX_RETRY_DELAY) < 0 ? doubled : MAX_RETRY_DELAY;
        }
    }

    Hosts(HostProbe probe, RemoteProbes remote) {
        this.probe = probe;
        this.remote = remote;
    }

    /** The node has a session: probes its host, at growing intervals, until the host has answered at this address. */
    void meet(String nodeId, View view, Instant now) {
        String address = address(nodeId, view);
        Met before = met.get(nodeId);
        boolean retry = before != null && before.address().equals(address);
        if (address.isEmpty() || retry && !before.retryDue(now)) {
            return;
        }
        runningMeetings.removeIf(CompletableFuture::isDone);
        if (runningMeetings.size() >= (retry ? MAX_RETRIES_AT_ONCE : MEETINGS)) {
            return;
        }
        endpoint(address).ifPresent(host -> {
            Met meeting = new Met(address, now, retry ? before.nextRetryDelay() : FIRST_RETRY_DELAY, ask(host));
            met.put(nodeId, meeting);
            runningMeetings.add(meeting.answers());
        });
    }

    /** Returns whether no manager reached the node's host. The first call starts the probes; later calls repeat them. */
    boolean gone(String nodeId, View view, Instant now) {
        String address = address(nodeId, view);
        Optional<Endpoint> host = endpoint(address);
        if (host.isEmpty() || !answersAsARule(nodeId, address, view)) {
            return false;
        }
        Asked last = asked.get(nodeId);
        boolean stale = last != null
                && last.answers().isDone()
                && !last.at().plus(VALID).isAfter(now);
        if (last == null || stale) {
            // All managers probe at the same time, so that asking the others does not delay the decision.
            last = new Asked(now, ask(host.get()), remote.probe(nodeId, host.get()));
            asked.put(nodeId, last);
        }
        return last.unreachable(now);
    }

    private boolean answersAsARule(String nodeId, String address, View view) {
        boolean manager = view.nodes()
                .get(nodeId)
                .filter(node -> !node.getManagerStatus().getAddr().isEmpty())
                .isPresent();
        Met meeting = met.get(nodeId);
        return manager
                || meeting != null
                        && meeting.address().equals(address)
                        && meeting.answers().getNow(false);
    }

    /** The node was heard, or is given up: what its host said before counts no more. */
    void heard(String nodeId) {
        asked.remove(nodeId);
    }

    /** The node has a new session: a host that did not answer may only have been off. */
    void returned(String nodeId) {
        heard(nodeId);
        met.computeIfPresent(nodeId, (id, meeting) -> meeting.answers().getNow(false) ? meeting : null);
    }

    void forget(String nodeId) {
        asked.remove(nodeId);
        met.remove(nodeId);
    }

    private CompletableFuture<Boolean> ask(Endpoint address) {
        return probe.answers(address).toCompletableFuture();
    }

    /** Empty if it is not known. */
    private static String address(String nodeId, View view) {
        return view.nodes().get(nodeId).map(Hosts::address).orElse("");
    }

    private static String address(Node node) {
        String manager = node.getManagerStatus().getAddr();
        return manager.isEmpty() ? node.getStatus().getAddr() : manager;
    }

    private static Optional<Endpoint> endpoint(String address) {
        try {
            return address.isEmpty() ? Optional.empty() : Optional.of(Endpoint.parse(address, Endpoint.MANAGER_PORT));
        } catch (SkepException e) {
            return Optional.empty();
        }
    }
}
