package org.skep.control.server.network;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.SwarmCheck;
import org.skep.api.network.NetworkOptions;
import org.skep.control.Control;
import org.skep.control.LeaderStub;
import org.skep.control.access.Principal;
import org.skep.control.server.ManagerStore;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.TaskState;
import org.skep.protocol.control.NetworkPathList;
import org.skep.protocol.reach.NetworkPath;
import org.skep.store.Quorum;
import org.skep.store.View;

/** Runs {@code network check} on one network for each way in which overlay traffic travels between hosts. */
@Component
public final class PathCheck implements SwarmCheck {

    private static final int MAX_LISTED_PEERS = 4;

    private final ManagerStore store;
    private final Control control;

    @Activate
    public PathCheck(@Reference ManagerStore store, @Reference Control control) {
        this.store = store;
        this.control = control.withDefault(Principal.DAEMON);
    }

    @Override
    public String name() {
        return "network-paths";
    }

    @Override
    public List<Finding> run() {
        // The check of the managers reports a lost quorum, and a manager without Raft.
        if (store.consensus()
                .filter(consensus -> Quorum.of(consensus.status()).holds())
                .isEmpty()) {
            return List.of();
        }
        View view = store.localView();
        Map<String, Long> hostCounts = view.nodes().all().stream()
                .flatMap(node -> node.getAttachmentsList().stream())
                .collect(Collectors.groupingBy(
                        attachment -> attachment.getNetwork().getId(), Collectors.counting()));
        // The hosts set up a network only while a service uses it.
        Set<String> used = view.services().all().stream()
                .flatMap(service -> Stream.concat(
                        service.getEndpoint().getVirtualIpsList().stream()
                                .filter(address -> service.getEndpoint().getPortsCount() > 0)
                                .map(address -> address.getNetworkId()),
                        view.tasks().ofService(service.getId()).stream()
                                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                                .flatMap(task -> task.getNetworksList().stream())
                                .map(attachment -> attachment.getNetwork().getId())))
                .collect(Collectors.toSet());
        Map<Boolean, Optional<Network>> largestByEncryption = view.networks().all().stream()
                .filter(network -> used.contains(network.getId()) && hostCounts.getOrDefault(network.getId(), 0L) > 1)
                .collect(Collectors.groupingBy(
                        network -> network.getSpec().getDriverConfig().containsOptions(NetworkOptions.ENCRYPTED),
                        Collectors.maxBy(Comparator.comparing(network -> hostCounts.get(network.getId())))));
        return largestByEncryption.values().stream()
                .flatMap(Optional::stream)
                .flatMap(network -> findings(network, paths(network), view).stream())
                .toList();
    }

    private List<NetworkPath> paths(Network network) {
        return control.leader()
                .list(
                        leader -> leader.checkNetwork(LeaderStub.reference(network.getId())),
                        NetworkPathList::getPathsList);
    }

    /** Assigns each failure to the node that is part of the most failed paths, which is the likely cause. */
    static List<Finding> findings(Network network, List<NetworkPath> paths, View view) {
        List<NetworkPath> failed = paths.stream()
                .filter(path -> !path.getTrouble().isEmpty() && ends(path).allMatch(id -> hasOverlays(id, view)))
                .collect(Collectors.toCollection(ArrayList::new));
        List<Finding> findings = new ArrayList<>();
        while (!failed.isEmpty()) {
            Map<String, List<NetworkPath>> byNode = new TreeMap<>();
            failed.forEach(path -> ends(path)
                    .forEach(id ->
                            byNode.computeIfAbsent(id, key -> new ArrayList<>()).add(path)));
            int most = byNode.values().stream().mapToInt(List::size).max().orElseThrow();
            // With only two hosts, either host can be the cause.
            byNode.values().removeIf(ofNode -> ofNode.size() < most);
            byNode.forEach((suspect, ofNode) -> findings.add(finding(network, suspect, ofNode, view)));
            failed.removeIf(path -> ends(path).anyMatch(byNode::containsKey));
        }
        return findings;
    }

    private static Finding finding(Network network, String suspect, List<NetworkPath> failed, View view) {
        List<String> peers = failed.stream()
                .flatMap(PathCheck::ends)
                .filter(id -> !id.equals(suspect))
                .map(id -> name(id, view))
                .distinct()
                .sorted()
                .toList();
        return Finding.error(
                        "network " + Names.of(network) + ": " + failed.get(0).getTrouble(),
                        "Traffic of tasks can be lost between this node and "
                                + (peers.size() > MAX_LISTED_PEERS
                                        ? peers.size() + " other nodes"
                                        : String.join(", ", peers))
                                + ".",
                        "Remove that cause, and confirm with \"network check " + Names.of(network) + "\".")
                .on(name(suspect, view));
    }

    /** Other checks report the nodes that are down or lack a requirement of overlay networks. */
    private static boolean hasOverlays(String nodeId, View view) {
        return view.nodes()
                .get(nodeId)
                .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN
                        && node.getDescription().getNetworking().getObstacle().isEmpty())
                .isPresent();
    }

    private static Stream<String> ends(NetworkPath path) {
        return Stream.of(path.getFromNode(), path.getToNode());
    }

    private static String name(String nodeId, View view) {
        return view.nodes().get(nodeId).map(Names::of).orElse(nodeId);
    }
}
