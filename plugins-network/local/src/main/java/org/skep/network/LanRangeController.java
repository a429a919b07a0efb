package org.skep.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.skep.api.network.Cidr;
import org.skep.api.network.LanRange;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.NodeInfo;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.network.LanRangeGrants.Refusal;

/** Grants each range on the LAN to the first node that reports the range, until the node stops using it. */
@Component(service = Controller.class)
public final class LanRangeController implements Controller {

    /** @param ranges empty while a node has not read its ranges, as after a restart */
    record Report(String nodeId, String hostname, Optional<List<LanRange>> ranges) {

        static Report of(NodeInfo node) {
            return new Report(node.id(), node.hostname(), node.lanRanges());
        }
    }

    @Override
    public String name() {
        return "lan-ranges";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.NODES, Topic.RESOURCES);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        Map<String, LanRangeGrants> stored =
                view.resources(LanRangeGrants.TYPE).stream().collect(Collectors.toMap(Resource::name, Resource::value));
        Map<String, LanRangeGrants> desired =
                decide(view.nodes().stream().map(Report::of).toList(), stored);
        if (!desired.equals(stored)) {
            swarm.update(tx -> {
                stored.keySet().stream()
                        .filter(nodeId -> !desired.containsKey(nodeId))
                        .forEach(nodeId -> tx.delete(LanRangeGrants.TYPE, nodeId));
                desired.forEach((nodeId, grants) -> tx.put(LanRangeGrants.TYPE, nodeId, grants));
            });
        }
        return Optional.empty();
    }

    /** Returns the decisions by node ID. */
    static Map<String, LanRangeGrants> decide(List<Report> reports, Map<String, LanRangeGrants> stored) {
        Map<String, LanRangeGrants> decisions = new HashMap<>();
        for (Report report : reports) {
            List<LanRange> kept = new ArrayList<>(Optional.ofNullable(stored.get(report.nodeId()))
                    .map(LanRangeGrants::granted)
                    .orElse(List.of()));
            report.ranges().ifPresent(kept::retainAll);
            decisions.put(report.nodeId(), new LanRangeGrants(report.hostname(), kept, new ArrayList<>()));
        }
        for (Report report : reports) {
            LanRangeGrants own = decisions.get(report.nodeId());
            for (LanRange range : report.ranges().orElse(List.of())) {
                if (!own.granted().contains(range)) {
                    findOverlap(range, report.nodeId(), decisions)
                            .ifPresentOrElse(
                                    own.refused()::add, () -> own.granted().add(range));
                }
            }
        }
        decisions
                .values()
                .removeIf(own -> own.granted().isEmpty() && own.refused().isEmpty());
        return decisions;
    }

    private static Optional<Refusal> findOverlap(LanRange range, String nodeId, Map<String, LanRangeGrants> decisions) {
        return decisions.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(nodeId))
                .map(Map.Entry::getValue)
                .flatMap(other -> other.granted().stream()
                        .filter(granted -> overlap(granted, range))
                        .map(granted -> new Refusal(range, other.hostname(), granted.cidr())))
                .findFirst();
    }

    private static boolean overlap(LanRange first, LanRange second) {
        return Cidr.parse(first.cidr())
                .flatMap(cidr -> Cidr.parse(second.cidr()).filter(cidr::overlaps))
                .isPresent();
    }
}
