package org.skep.scheduler.volume;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.placement.BindMounts;
import org.skep.scheduler.index.NodeIndex;
import org.skep.scheduler.index.RecentFailures;
import org.skep.scheduler.selection.ImageAffinity;
import org.skep.scheduler.volume.DataPlacement.Anywhere;
import org.skep.scheduler.volume.DataPlacement.Blocked;
import org.skep.scheduler.volume.DataPlacement.Decision;
import org.skep.scheduler.volume.DataPlacement.OnNode;
import org.skep.scheduler.volume.DataPlacement.Searching;
import org.skep.store.View;
import org.skep.store.placement.MountSearch;
import org.skep.store.placement.NodeFilter;
import org.skep.store.placement.PlacementNode;
import org.skep.store.placement.SourceCopies;
import org.skep.store.placement.TaskRequirements;
import org.skep.store.volume.MountSource;
import org.skep.store.volume.MountSources;
import org.skep.store.volume.VolumeUse;

/** Decides where a pending task must run, or why it must wait, because of its {@link MountSource sources}. */
public record SourcePlacement(View view, NodeIndex index, RecentFailures failures, MountSearches searches) {

    /** @param byVolumes the decision for the task's volumes, which has precedence */
    public Decision decide(Task task, TaskRequirements requirements, Decision byVolumes) {
        MountSources sources = new MountSources(view);
        List<MountSource> own = sources.of(task).stream()
                .filter(source -> !source.isSystemPath())
                .toList();
        if (own.isEmpty() || !(byVolumes instanceof Anywhere || byVolumes instanceof OnNode)) {
            return byVolumes;
        }
        if (!task.getNodeId().isEmpty()) {
            return requireSources(task, task.getNodeId(), byVolumes);
        }
        if (byVolumes instanceof OnNode chosen
                && !new VolumeUse(view)
                        .neededVolumes(task, chosen.node().nodeId())
                        .isEmpty()) {
            return requireSources(task, chosen.node().nodeId(), byVolumes);
        }
        Optional<PlacementNode> previous = findPreviousNode(task, own, requirements)
                .filter(node -> own.stream().noneMatch(source -> ConstrainedWriters.of(view, task, source)
                        .exclude(node.node())));
        if (previous.isPresent() && canTake(previous.get(), requirements)) {
            Decision decision = requireSources(task, previous.get().nodeId(), new OnNode(previous.get()));
            if (!(decision instanceof Blocked)) {
                return decision;
            }
        } else if (previous.isPresent()
                && own.stream().anyMatch(MountSource::holdsData)
                && takesTaskSoon(previous.get(), task, requirements)) {
            return new Blocked(
                    "the task's data is on node " + Names.of(previous.get().node())
                            + ", which cannot take the task yet",
                    previous.get().nodeId());
        }
        return searches.find(task, view)
                .map(search -> choose(task, requirements, search, byVolumes))
                .orElseGet(Searching::new);
    }

    /** Returns the decision if the node has the sources that the task must not start without. */
    private Decision requireSources(Task task, String nodeId, Decision decision) {
        MountSources sources = new MountSources(view);
        if (sources.of(task).stream()
                .allMatch(source -> !sources.isProtected(task, source) || sources.isLastUsedOn(task, source, nodeId))) {
            return decision;
        }
        return searches.find(task, view)
                .map(search -> new SourceCopies(view, search, task))
                .map(copies -> copies.findMissing(nodeId)
                        .<Decision>map(source -> blocked(copies, source))
                        .orElse(decision))
                .orElseGet(Searching::new);
    }

    private Blocked blocked(SourceCopies copies, MountSource source) {
        String remedy = new MountSources(view)
                .lastUse(copies.task(), source)
                .flatMap(used -> view.nodes().get(new MountSources(view).currentNodeId(used)))
                .map(SourcePlacement::returnAdvice)
                .orElse("");
        return new Blocked(copies.explainMissing(source, remedy), "");
    }

    /** The safest remedy is to run the task on its previous node again. */
    private static String returnAdvice(Node node) {
        if (PlacementNode.isAvailable(node)) {
            return "";
        }
        return node.getStatus().getState() == NodeStatus.State.READY
                ? "to use that node, run \"node update --availability active " + Names.of(node) + "\"; "
                : "the task starts when that node returns; ";
    }

    /** A task that only reads its sources leaves a node on which it keeps failing. */
    private Optional<PlacementNode> findPreviousNode(Task task, List<MountSource> own, TaskRequirements requirements) {
        MountSources sources = new MountSources(view);
        return own.stream()
                .filter(source -> sources.isProtected(task, source))
                .sorted(Comparator.comparing(source -> !source.holdsData()))
                .flatMap(source -> sources.lastUse(task, source).stream()
                        .map(sources::currentNodeId)
                        .filter(id -> source.holdsData()
                                || !failures.faultyNodes(requirements.key()).containsKey(id)))
                .findFirst()
                .flatMap(index::get)
                .filter(PlacementNode::isKnown);
    }

    /** The node has yet to connect to a new leader, or the slot's previous task still has the room. */
    private boolean takesTaskSoon(PlacementNode node, Task task, TaskRequirements requirements) {
        return node.node().getStatus().getState() == NodeStatus.State.UNKNOWN
                || view.tasks().inSlot(task.getServiceId(), task.getSlot()).stream()
                        .filter(old -> old.getNodeId().equals(node.nodeId()) && PlacementNode.holdsResources(old))
                        .anyMatch(old -> node.fitsWithout(old, requirements));
    }

    private Decision choose(Task task, TaskRequirements requirements, MountSearch search, Decision byVolumes) {
        MountSources sources = new MountSources(view);
        SourceCopies copies = new SourceCopies(view, search, task);
        List<PlacementNode> suitable =
                index.all().stream().filter(node -> canTake(node, requirements)).toList();
        List<MountSource> ofWriters = sources.of(task).stream()
                .filter(source -> source.holdsData()
                        && ConstrainedWriters.of(view, task, source).haveData())
                .toList();
        List<PlacementNode> usable = suitable.stream()
                .filter(node -> copies.missing(node.nodeId()).allMatch(ofWriters::contains))
                .toList();
        if (usable.isEmpty()) {
            // Without such a source, the node reports the error, as in swarm mode.
            return suitable.stream()
                    .filter(any -> sources.of(task).stream().anyMatch(source -> sources.isProtected(task, source)))
                    .flatMap(node -> copies.findMissing(node.nodeId()).stream())
                    .findFirst()
                    .<Decision>map(source -> blocked(copies, source))
                    .orElse(byVolumes);
        }
        List<PlacementNode> preferred = usable;
        for (MountSource source : sources.of(task)) {
            ConstrainedWriters writers = ConstrainedWriters.of(view, task, source);
            List<PlacementNode> besideWriters = writers.select(preferred, search);
            if (!besideWriters.isEmpty()) {
                preferred = besideWriters;
            } else if (source.holdsData()) {
                return new Blocked(writers.explainWait(preferred, search), "");
            }
            EarlierDirectories earlier = new EarlierDirectories(copies, source);
            preferred = ofWriters.contains(source) ? preferred : earlier.select(preferred);
            if (preferred.isEmpty()) {
                return waitFor(earlier.findLastNodes(), copies, source);
            }
        }
        if (preferred.size() == suitable.size()
                || byVolumes instanceof OnNode chosen && preferred.contains(chosen.node())) {
            return byVolumes;
        }
        List<PlacementNode> unprepared = new ImageAffinity(view, index).nodesWithoutPull(task);
        Map<String, Integer> faulty = failures.faultyNodes(requirements.key());
        return new OnNode(Collections.min(
                preferred,
                Comparator.comparing(
                                (PlacementNode node) -> unprepared.contains(node) || faulty.containsKey(node.nodeId()))
                        .thenComparingInt(node -> node.active(task.getServiceId()))
                        .thenComparingInt(PlacementNode::activeTasks)
                        .thenComparing(PlacementNode::nodeId)));
    }

    private static Blocked waitFor(List<Node> lastNodes, SourceCopies copies, MountSource source) {
        String names = lastNodes.stream().map(Names::of).sorted().collect(Collectors.joining(", "));
        return new Blocked(
                lastNodes.size() == 1
                        ? copies.explainMissing(source, Optional.of(names), returnAdvice(lastNodes.get(0)))
                        : "other services have used separate directories for " + source + " on nodes " + names
                                + "; choose one of these nodes with a constraint, or, "
                                + BindMounts.startEmptyAdvice(
                                        copies.task().getServiceAnnotations().getName()),
                "");
    }

    private static boolean canTake(PlacementNode node, TaskRequirements requirements) {
        return NodeFilter.findRejecting(node, requirements).isEmpty();
    }
}
