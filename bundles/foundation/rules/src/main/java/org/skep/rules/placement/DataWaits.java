package org.skep.rules.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.Outdated;
import org.skep.rules.volume.DataNode;
import org.skep.rules.volume.NestedPaths;
import org.skep.rules.volume.RecoveryAdvice;
import org.skep.rules.volume.SourceGroup;
import org.skep.rules.volume.Sources;
import org.skep.store.View;

/** Decides whether the node of a task's data keeps the task waiting. An instance serves one scheduling pass or one table. */
public final class DataWaits {
    private final View view;
    // The result takes time in proportion to the source's services, and is the same for each.
    private final Map<String, Boolean> hasSeveralRecords = new HashMap<>();

    public DataWaits(View view) {
        this.view = view;
    }

    /** Returns why the task waits even if the node is active and has room, with the safest remedy first. */
    public Optional<String> find(Task task, DataNode.Recorded data) {
        List<Node> nodes = data.locations().stream()
                .flatMap(location -> view.nodes().get(location.getNodeId()).stream())
                .toList();
        List<Node> up = nodes.stream()
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                .toList();
        if (up.stream().anyMatch(node -> Outdated.meetsConstraints(node, task.getSpec()))) {
            return Optional.empty();
        }
        RecoveryAdvice advice = advice(task, data.volume());
        if (!up.isEmpty()) {
            return Optional.of(where(data) + ", which the constraints exclude; " + advice.leaveNode());
        }
        return Optional.of(where(data)
                + (nodes.isEmpty()
                        ? ", which was removed; if the host still exists, join it again; "
                        : ", which is down; the task starts when the host returns; ")
                + (data.volume().hasHostPath()
                        ? "if another node has the data"
                        : "if the host has joined as a new node")
                + ", use " + advice.useNode() + "; " + advice.all());
    }

    public String where(DataNode.Recorded data) {
        return "the data of " + VolumeLocations.describe(data.volume()) + new NestedPaths(view).describe(data.volume())
                + " is on node " + VolumeLocations.nodeName(data.locations().getFirst());
    }

    public RecoveryAdvice advice(Task task, Volume volume) {
        return new RecoveryAdvice(volume, hasSeveralRecords(volume) ? " --service " + Sources.serviceName(task) : "");
    }

    boolean hasSeveralRecords(Volume volume) {
        return hasSeveralRecords.computeIfAbsent(volume.getId(), _ -> new SourceGroup(view).hasSeveralRecords(volume));
    }
}
