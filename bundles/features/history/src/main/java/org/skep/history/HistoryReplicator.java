package org.skep.history;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.api.node.Roles;
import org.skep.api.node.SwarmMembership;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.NodeQueries;
import org.skep.api.swarm.Swarm;
import org.skep.api.util.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies new values from all other managers, and saves the history. Only the leader takes samples, but any manager may
 * have been the leader while this manager was stopped.
 */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=" + Roles.MANAGER + ")")
public final class HistoryReplicator {

    private static final Logger LOG = LoggerFactory.getLogger(HistoryReplicator.class);
    private static final int COPY_SECONDS = 10;
    private static final int SAVE_SECONDS = 60;

    /** Allows for slow samples, and for differences between the managers' clocks. */
    private static final Duration OVERLAP = Duration.ofMinutes(2);

    private final LocalHistory history;
    private final Swarm swarm;
    private final NodeQueries queries;
    private final String nodeId;
    private final Map<String, Instant> copiedUntil = new HashMap<>();
    private final ScheduledExecutorService thread = Threads.scheduler("skep-history");

    @Activate
    public HistoryReplicator(
            @Reference LocalHistory history,
            @Reference Swarm swarm,
            @Reference NodeQueries queries,
            @Reference SwarmMembership membership) {
        this.history = history;
        this.swarm = swarm;
        this.queries = queries;
        nodeId = membership.nodeId();
    }

    @Activate
    void start() {
        thread.scheduleWithFixedDelay(this::copy, COPY_SECONDS / 2, COPY_SECONDS, TimeUnit.SECONDS);
        thread.scheduleWithFixedDelay(history::save, SAVE_SECONDS, SAVE_SECONDS, TimeUnit.SECONDS);
    }

    @Deactivate
    void stop() {
        thread.shutdownNow();
        history.save();
    }

    void copy() {
        try {
            Instant now = swarm.now();
            Map<String, HistoryCopy.Request> requests = new HashMap<>();
            List<NodeInfo> nodes = swarm.localView().nodes();
            copiedUntil.keySet().retainAll(nodes.stream().map(NodeInfo::id).toList());
            for (NodeInfo node : nodes) {
                if (node.manager() && !node.down() && !node.id().equals(nodeId)) {
                    Instant since = copiedUntil.getOrDefault(node.id(), Instant.EPOCH);
                    requests.put(node.id(), new HistoryCopy.Request(since, Optional.empty()));
                }
            }
            while (!requests.isEmpty()) {
                requests = copyPages(requests, now);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot copy the history from the other managers", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the requests for the next pages. */
    private Map<String, HistoryCopy.Request> copyPages(Map<String, HistoryCopy.Request> requests, Instant start)
            throws IOException, InterruptedException {
        Map<String, HistoryCopy.Request> next = new HashMap<>();
        Map<String, HistoryCopy.Response> pages =
                queries.send(HistoryCopy.QUERY, requests).values();
        for (String manager : pages.keySet()) {
            HistoryCopy.Response page = pages.get(manager);
            history.store().merge(Base64.getDecoder().decode(page.data()));
            if (page.last().isPresent()) {
                next.put(manager, new HistoryCopy.Request(requests.get(manager).since(), page.last()));
            } else {
                copiedUntil.put(manager, start.minus(OVERLAP));
            }
        }
        return next;
    }
}
