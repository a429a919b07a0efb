package org.skep.control.server.volume;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.store.View;

/**
 * Deletes the node-local data of a volume. The request goes to all nodes, because a node may have data that is not recorded.
 */
record VolumeDataRemover(Volume volume, View view) {

    /**
     * @throws org.skep.api.SkepException {@code IN_USE_BRIEFLY} if a node has stopping tasks that use the volume
     */
    VolumeRemoval delete(NodeRequestBroker broker, RemoveVolumeRequest removal) {
        VolumeDeletion request = VolumeDeletion.newBuilder()
                .setName(Names.of(volume))
                .setDriver(volume.getSpec().getDriver().getName())
                .putAllOptions(volume.getSpec().getDriver().getOptionsMap())
                .build();
        List<Node> all = view.nodes().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList();
        Map<String, VolumeData> found = findData(broker, all);
        List<String> listed = removal.getListed().getNodeIdsList();
        List<String> keptOn = removal.getKeepUnlisted() ? otherHolders(listed, found) : List.of();
        List<Node> nodes = all.stream()
                .filter(node -> keptOn.isEmpty() || listed.contains(node.getId()))
                .toList();
        Map<String, VolumeAnswer> responses = checkUnlisted(nodes, found, removal);
        nodes.stream()
                .filter(node -> !responses.containsKey(node.getId()))
                .collect(Collectors.partitioningBy(
                        node -> removal.getExternalNodeIdsList().contains(node.getId())))
                .forEach((external, group) -> responses.putAll(new NodeFanOut<>(
                                broker,
                                ReachRequest.newBuilder()
                                        .setVolume(request.toBuilder().setExternal(external))
                                        .build(),
                                VolumeDataRemover::extractResponse,
                                VolumeDataRemover::errorResponse)
                        .send(group)));
        InUseCheck.checkStoppingTasks(
                "volume",
                Names.of(volume),
                responses.values().stream()
                        .flatMap(response -> response.getTaskIdsList().stream())
                        .map(this::taskName)
                        .sorted()
                        .toList());
        VolumeRemoval.Builder result = VolumeRemoval.newBuilder().addAllKeptOn(keptOn);
        for (Node node : nodes) {
            String problem = responses.get(node.getId()).getProblem();
            VolumeData data = found.getOrDefault(node.getId(), VolumeData.getDefaultInstance());
            if (!problem.isEmpty()) {
                result.addLeft(problem);
            } else if (data.getHasContent()
                    && (!data.getExternal() || removal.getExternalNodeIdsList().contains(node.getId()))) {
                result.addDeletedOn(Names.of(node));
            }
        }
        return result.build();
    }

    /** Returns whether a node reports data in a volume that Skep has created. */
    boolean hasOwnData(NodeRequestBroker broker) {
        return findData(broker, List.copyOf(view.nodes().all())).values().stream()
                .anyMatch(data -> data.getHasContent() && !data.getExternal());
    }

    /** Returns the names of the unlisted nodes that report data, or that have recorded data and report nothing. */
    private List<String> otherHolders(List<String> listed, Map<String, VolumeData> found) {
        return Stream.concat(
                        view.nodes().all().stream()
                                .filter(node -> !listed.contains(node.getId())
                                        && found.getOrDefault(node.getId(), VolumeData.getDefaultInstance())
                                                .getHasContent())
                                .map(Names::of),
                        volume.getLocationsList().stream()
                                .filter(copy ->
                                        !listed.contains(copy.getNodeId()) && !found.containsKey(copy.getNodeId()))
                                .map(VolumeLocations::nodeName))
                .sorted()
                .toList();
    }

    /** Returns the data that the nodes report, by node ID. */
    private Map<String, VolumeData> findData(NodeRequestBroker broker, List<Node> nodes) {
        Map<String, VolumeData> found = new HashMap<>();
        if (VolumeLocations.isTracked(volume)) {
            VolumeQuery query =
                    VolumeQuery.newBuilder().addNames(Names.of(volume)).build();
            VolumeNodes.queryAll(
                            broker, nodes.stream().filter(VolumeNodes::isReady).toList(), query)
                    .forEach((id, report) -> Optional.ofNullable(
                                    report.getVolumesMap().get(Names.of(volume)))
                            .ifPresent(data -> found.put(id, data)));
        }
        return found;
    }

    /**
     * Makes sure that the nodes that the prompt did not list have no data to lose.
     *
     * @return a response for each node that must not receive the request, because its data is unknown
     */
    private Map<String, VolumeAnswer> checkUnlisted(
            List<Node> nodes, Map<String, VolumeData> found, RemoveVolumeRequest removal) {
        Map<String, VolumeAnswer> skipped = new HashMap<>();
        // A prompt lists no nodes for an untracked volume, and the local driver keeps no data of such a volume.
        boolean limited = VolumeLocations.isTracked(volume)
                ? removal.hasListed()
                : removal.getKeepUnlisted()
                        && !volume.getSpec().getDriver().getName().equals(VolumeLocations.LOCAL_DRIVER);
        if (!limited) {
            return skipped;
        }
        String name = Names.of(volume);
        List<Node> unlisted = nodes.stream()
                .filter(node -> !removal.getListed().getNodeIdsList().contains(node.getId()))
                .toList();

        for (Node node : unlisted) {
            VolumeData data = found.get(node.getId());
            if (data == null) {
                skipped.put(node.getId(), errorResponse("node " + Names.of(node) + " did not report its data"));
            } else if (data.getHasContent() && !data.getExternal()) {
                throw SkepException.state(
                        "VOLUME_UNCHANGED",
                        "cannot remove volume " + name + ": node " + Names.of(node) + " has data that was not listed",
                        "run \"volume rm " + name + "\", which lists the data");
            }
        }
        return skipped;
    }

    private String taskName(String id) {
        return view.tasks().get(id).map(TaskNames::full).orElse(id);
    }

    private static VolumeAnswer extractResponse(String node, FromNode message) {
        VolumeAnswer response = message.getVolume();
        return response.getProblem().isEmpty() ? response : errorResponse(node + ": " + response.getProblem());
    }

    private static VolumeAnswer errorResponse(String text) {
        return VolumeAnswer.newBuilder().setProblem(text).build();
    }
}
