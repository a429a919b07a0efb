package org.skep.doctor;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.check.Finding;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.NodeQuery;
import org.skep.api.swarm.NodeQueryHandler;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.control.SwarmLifecycle.State;
import org.skep.control.SwarmLifecycle.Status;

/** Finds nodes in this manager's own copy of the state, so that the commands also work without a quorum. */
@Component(service = Hosts.class)
public final class Hosts {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(15);

    /** @param info empty on a node that is not an unlocked manager */
    record Host(String id, String name, boolean local, Optional<NodeInfo> info) {}

    private final Swarm swarm;
    private final NodeQueries queries;
    private final Supplier<Status> self;

    @Activate
    public Hosts(
            @Reference Swarm swarm,
            @Reference NodeQueries queries,
            @Reference org.skep.control.SwarmLifecycle membership) {
        this(swarm, queries, membership::membership);
    }

    Hosts(Swarm swarm, NodeQueries queries, Supplier<Status> self) {
        this.swarm = swarm;
        this.queries = queries;
        this.self = self;
    }

    /** Returns empty unless this node is an unlocked manager. */
    Optional<SwarmView> view() {
        try {
            return Optional.of(swarm.localView());
        } catch (SkepException e) {
            return Optional.empty();
        }
    }

    /** Returns the reason why this member of a swarm cannot check the other nodes. */
    Optional<Finding> swarmNotChecked() {
        Status status = self.get();
        if (status.state() == State.INACTIVE) {
            return Optional.empty();
        }
        try {
            swarm.localView();
            return Optional.empty();
        } catch (SkepException e) {
            String effect = "The swarm and its other nodes were not checked.";
            return Optional.of(
                    status.manager() || status.state() == State.LOCKED
                            ? Finding.error("this manager cannot read the state: " + e.line(), effect, "See \"info\".")
                            : Finding.warning("this node is not a manager", effect, "Run \"doctor\" on a manager."));
        }
    }

    /** Returns all nodes on a manager, and otherwise only this host. */
    List<Host> all() {
        Status status = self.get();
        Host local = new Host(status.nodeId(), status.hostname(), true, Optional.empty());
        return view().map(view -> view.nodes().stream()
                        .map(node -> new Host(
                                node.id(),
                                node.hostname().isEmpty() ? node.id() : node.hostname(),
                                node.id().equals(local.id()),
                                Optional.of(node)))
                        .toList())
                .filter(hosts -> !hosts.isEmpty())
                .orElse(List.of(local));
    }

    /** Finds a node by {@code self}, its host name or a prefix of its ID. A node that is up is preferred. */
    Host find(String reference) {
        List<Host> all = all();
        List<Host> matches = Stream.<Predicate<Host>>of(
                        host -> host.local() && reference.equals("self"),
                        host -> host.name().equals(reference)
                                && host.info().filter(NodeInfo::down).isEmpty(),
                        host -> host.name().equals(reference),
                        host -> !reference.isEmpty() && host.id().startsWith(reference))
                .map(rule -> all.stream().filter(rule).toList())
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElseThrow(() -> view().isPresent()
                        ? SkepException.user(
                                ErrorCodes.NOT_FOUND, "node " + reference + " not found", "see \"node ls\"")
                        : SkepException.state(
                                ErrorCodes.NOT_A_MANAGER,
                                "cannot reach node " + reference + ": this node is not a swarm manager",
                                "run the command on a manager, or use \"self\""));
        if (matches.size() > 1) {
            throw SkepException.user(
                    "AMBIGUOUS",
                    "node " + reference + " is ambiguous (" + matches.size() + " matches found)",
                    "use the ID, which \"node ls\" shows");
        }
        return matches.get(0);
    }

    boolean hasQuorum() {
        return view().map(SwarmView::managers)
                .filter(managers -> managers.reachable() > managers.voters() / 2)
                .isPresent();
    }

    /** Sends a request to the hosts. This host responds directly, because it needs no leader. */
    <Q extends Record, R extends Record> NodeQueries.Responses<R> send(
            List<Host> hosts, NodeQueryHandler<Q, R> handler, Q request) throws InterruptedException {
        Map<String, R> values = new HashMap<>();
        Map<String, String> errors = new HashMap<>();
        Map<String, Q> remote = new HashMap<>();
        ExecutorService threads = CheckRunner.newThreads();
        try {
            Map<String, Future<R>> local = new HashMap<>();
            for (Host host : hosts) {
                if (host.local()) {
                    local.put(host.id(), threads.submit(() -> handler.handle(request)));
                } else if (host.info().filter(NodeInfo::down).isPresent()) {
                    errors.put(host.id(), "node " + host.name() + " is down");
                } else {
                    remote.put(host.id(), request);
                }
            }
            NodeQueries.Responses<R> responses = sendToOthers(handler.query(), remote);
            values.putAll(responses.values());
            errors.putAll(responses.errors());
            for (Map.Entry<String, Future<R>> own : local.entrySet()) {
                try {
                    values.put(own.getKey(), own.getValue().get());
                } catch (ExecutionException e) {
                    errors.put(own.getKey(), CheckRunner.describe(e.getCause()));
                }
            }
            return new NodeQueries.Responses<>(values, errors);
        } finally {
            threads.shutdownNow();
        }
    }

    private <Q extends Record, R extends Record> NodeQueries.Responses<R> sendToOthers(
            NodeQuery<Q, R> query, Map<String, Q> requests) throws InterruptedException {
        String error = "the swarm has no quorum";
        if (!requests.isEmpty() && hasQuorum()) {
            try {
                return queries.send(query, requests, QUERY_TIMEOUT);
            } catch (SkepException e) {
                error = e.getMessage();
            }
        }
        Map<String, String> errors = new HashMap<>();
        for (String id : requests.keySet()) {
            errors.put(id, error);
        }
        return new NodeQueries.Responses<>(Map.of(), errors);
    }

    /** Like {@link #send}, for one host that must respond. */
    <Q extends Record, R extends Record> R call(Host host, NodeQueryHandler<Q, R> handler, Q request)
            throws InterruptedException {
        NodeQueries.Responses<R> responses = send(List.of(host), handler, request);
        if (!responses.values().containsKey(host.id())) {
            throw SkepException.state(
                    ErrorCodes.UNREACHABLE,
                    "cannot read from node " + host.name() + ": "
                            + responses.errors().get(host.id()),
                    "run the command on that node");
        }
        return responses.values().get(host.id());
    }
}
