package org.skep.shell.commands.info;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.listing.NaturalOrder;
import org.skep.control.Control;
import org.skep.control.SwarmLifecycle;
import org.skep.daemon.Endpoint;
import org.skep.docker.json.ClusterTree;
import org.skep.protocol.Cluster;
import org.skep.protocol.ClusterSpec;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.control.CapacityUsage;
import org.skep.protocol.control.Managers;
import org.skep.protocol.value.ByteSize;
import org.skep.protocol.value.HumanDurations;

/**
 * The swarm section of {@code info}, in Docker's format.
 *
 * @param cluster present only on a manager that can read the cluster state
 * @param nodes all nodes; empty if {@code cluster} is empty
 * @param capacity how full the managers are; empty if {@code cluster} is empty
 * @param error why the node is not working or cannot read the cluster state; empty if there is no error
 */
record SwarmSection(
        SwarmLifecycle.Status status,
        Optional<Cluster> cluster,
        List<Node> nodes,
        Optional<CapacityUsage> capacity,
        String error) {

    static SwarmSection of(SwarmLifecycle.Status status, Control control) {
        if (status.state() != SwarmLifecycle.State.ACTIVE || !status.manager()) {
            return new SwarmSection(status, Optional.empty(), List.of(), Optional.empty(), status.error());
        }
        try {
            Cluster cluster = control.clusters().get();
            return new SwarmSection(
                    status,
                    Optional.of(cluster),
                    control.nodes().list(),
                    Optional.of(control.clusters().managers())
                            .filter(Managers::hasCapacity)
                            .map(Managers::getCapacity),
                    status.error());
        } catch (SkepException e) {
            // Without a leader, a manager can still report its own status.
            return new SwarmSection(status, Optional.empty(), List.of(), Optional.empty(), e.line());
        }
    }

    String state() {
        return status.state().name().toLowerCase(Locale.ROOT);
    }

    void print(KeyValueLayout layout) {
        if (status.state() == SwarmLifecycle.State.INACTIVE || status.state() == SwarmLifecycle.State.LOCKED) {
            return;
        }
        layout.field("NodeID", status.nodeId())
                .optionalField("Error", error)
                .optionalField("Warning", status.warning())
                .field("Is Manager", status.manager());
        cluster.ifPresent(details -> print(details, layout));
        layout.optionalField(
                        "Node Address", status.advertise().map(Endpoint::host).orElse(""))
                .group("Manager Addresses", list -> managers().forEach(list::line));
    }

    private void print(Cluster details, KeyValueLayout layout) {
        ClusterSpec spec = details.getSpec();
        layout.field("ClusterID", details.getId())
                .field("Managers", managerCount())
                .field("Nodes", nodes.size())
                .optionalField("Default Address Pool", String.join("  ", details.getDefaultAddressPoolList()))
                .optionalField("SubnetSize", blankIfZero(details.getSubnetSize()))
                .optionalField("Data Path Port", blankIfZero(details.getVXLANUDPPort()))
                .group(
                        "Orchestration",
                        group -> group.field(
                                "Task History Retention Limit",
                                spec.getOrchestration().getTaskHistoryRetentionLimit()))
                .group(
                        "Raft",
                        group -> group.field("Snapshot Interval", spec.getRaft().getSnapshotInterval())
                                .field(
                                        "Number of Old Snapshots to Retain",
                                        spec.getRaft().getKeepOldSnapshots())
                                .field("Heartbeat Tick", spec.getRaft().getHeartbeatTick())
                                .field("Election Tick", spec.getRaft().getElectionTick()))
                .group(
                        "Dispatcher",
                        group -> group.field(
                                "Heartbeat Period",
                                HumanDurations.format(
                                        Times.duration(spec.getDispatcher().getHeartbeatPeriod()))))
                .group(
                        "CA Configuration",
                        group -> group.field(
                                        "Expiry Duration",
                                        HumanDurations.format(Times.duration(
                                                spec.getCaConfig().getNodeCertExpiry())))
                                .field("Force Rotate", spec.getCaConfig().getForceRotate()))
                .field("Autolock Managers", spec.getEncryptionConfig().getAutoLockManagers())
                .field("Root Rotation In Progress", details.getRootCa().hasRootRotation())
                .field("Restrict Operators", spec.getRestrictOperators())
                .field("Encrypt Ingress", spec.getEncryptIngress());
        capacity.ifPresent(usage -> layout.group("Manager Capacity", group -> print(usage, group)));
    }

    private static void print(CapacityUsage usage, KeyValueLayout group) {
        long percent = (long) (100.0 * usage.getUsedBytes() / Math.max(1, usage.getLimitBytes()));
        group.field("Used", ByteSize.print(usage.getUsedBytes()) + " (" + percent + "%)")
                .field("Limit", ByteSize.print(usage.getLimitBytes()))
                .group(
                        "By Manager",
                        list -> new TreeMap<>(usage.getManagerBytesMap())
                                .forEach((hostname, bytes) -> list.field(hostname, ByteSize.print(bytes))));
    }

    private static String blankIfZero(int value) {
        return value == 0 ? "" : String.valueOf(value);
    }

    private long managerCount() {
        return nodes.stream().filter(Node::hasManagerStatus).count();
    }

    private List<String> managers() {
        return status.managers().stream()
                .map(Endpoint::toString)
                .sorted(new NaturalOrder())
                .toList();
    }

    Map<String, Object> tree() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("NodeID", status.nodeId());
        tree.put("NodeAddr", status.advertise().map(Endpoint::host).orElse(""));
        tree.put("LocalNodeState", state());
        tree.put("ControlAvailable", status.manager());
        tree.put("Error", error);
        tree.put(
                "RemoteManagers",
                managers().stream().map(addr -> Map.of("Addr", addr)).toList());
        cluster.ifPresent(details -> {
            tree.put("Nodes", nodes.size());
            tree.put("Managers", managerCount());
            tree.put("Cluster", ClusterTree.of(details));
        });
        capacity.ifPresent(usage -> tree.put("Capacity", tree(usage)));
        return tree;
    }

    private static Map<String, Object> tree(CapacityUsage usage) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("UsedBytes", usage.getUsedBytes());
        tree.put("LimitBytes", usage.getLimitBytes());
        tree.put("ManagerBytes", new TreeMap<>(usage.getManagerBytesMap()));
        return tree;
    }
}
