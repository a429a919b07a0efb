package org.skep.plugin.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.skep.api.network.LanRange;
import org.skep.api.swarm.NodeInfo;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.NodeRole;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.rules.volume.OldCopies;
import org.skep.store.View;

/** Presents a node to plug-ins. */
record StoredNodeInfo(View view, Node node) implements NodeInfo {

    @Override
    public String id() {
        return node.getId();
    }

    @Override
    public String hostname() {
        return node.getDescription().getHostname();
    }

    @Override
    public String address() {
        return node.getStatus().getAddr();
    }

    @Override
    public Map<String, String> labels() {
        return node.getSpec().getAnnotations().getLabelsMap();
    }

    @Override
    public boolean manager() {
        return node.getRole() == NodeRole.NODE_ROLE_MANAGER;
    }

    @Override
    public boolean down() {
        return node.getStatus().getState() == NodeStatus.State.DOWN;
    }

    @Override
    public boolean drained() {
        return node.getSpec().getAvailability() == NodeSpec.Availability.DRAIN;
    }

    @Override
    public Optional<String> problem() {
        return Optional.of(node.getDescription().getProblem()).filter(problem -> !problem.isEmpty());
    }

    @Override
    public OptionalInt diskUsedPercent() {
        NodeDescription description = node.getDescription();
        return description.hasDiskUsedPercent()
                ? OptionalInt.of(description.getDiskUsedPercent())
                : OptionalInt.empty();
    }

    @Override
    public List<String> networkWarnings() {
        return List.copyOf(node.getDescription().getNetworking().getWarningsList());
    }

    @Override
    public Optional<List<LanRange>> lanRanges() {
        return Optional.of(node.getDescription().getNetworking())
                .filter(HostNetworking::hasLanRanges)
                .map(networking -> networking.getLanRanges().getRangesList().stream()
                        .map(range -> new LanRange(range.getEngineNetworkId(), range.getCidr()))
                        .toList());
    }

    @Override
    public List<String> oldCopyOwners() {
        return new OldCopies(view)
                .onNode(node).stream()
                        .map(OldCopies::describeOwner)
                        .distinct()
                        .sorted()
                        .toList();
    }

    @Override
    public int featureLevel() {
        return node.getDescription().getFeatureLevel();
    }

    @Override
    public String toString() {
        return "node " + hostname();
    }
}
