package org.skep.control.server.volume;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.control.RemoveVolumeRequest;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.store.View;

/**
 * Deletes the node-local data of a volume. The request goes to all nodes, because a node may have data that is not recorded.
 */
record VolumeDataRemover(Volume volume, View view) {

    /**
     * @return one line for each node on which data may remain
     * @throws org.skep.api.SkepException {@code IN_USE_BRIEFLY} if a node has stopping tasks that use the volume
     */
    List<String> delete(NodeRequestBroker broker, RemoveVolumeRequest removal) {
        VolumeDeletion request = VolumeDeletion.newBuilder()
                .setName(Names.of(volume))
                .setDriver(volume.getSpec().getDriver().getName())
                .putAllOptions(volume.getSpec().getDriver().getOptionsMap())
                .build();
        List<Node> nodes = view.nodes().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList();
        Map<String, VolumeAnswer> responses = checkUnlisted(broker, nodes, removal);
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
        return nodes.stream()
                .map(node -> responses.get(node.getId()).getProblem())
                .filter(error -> !error.isEmpty())
                .toList();
    }

    /**
     * Makes sure that the nodes that the prompt did not list have no data to lose.
     *
     * @return a response for each node that must not receive the request, because its data is unknown
     */
    private Map<String, VolumeAnswer> checkUnlisted(
            NodeRequestBroker broker, List<Node> nodes, RemoveVolumeRequest removal) {
        Map<String, VolumeAnswer> skipped = new HashMap<>();
        if (!removal.hasListed() || !VolumeLocations.isTracked(volume)) {
            return skipped;
        }
        String name = Names.of(volume);
        List<Node> unlisted = nodes.stream()
                .filter(node -> !removal.getListed().getNodeIdsList().contains(node.getId()))
                .toList();
        Map<String, VolumeReport> reports = VolumeNodes.queryAll(
                broker,
                unlisted.stream().filter(VolumeNodes::isReady).toList(),
                VolumeQuery.newBuilder().addNames(name).build());
        for (Node node : unlisted) {
            VolumeData data = reports.getOrDefault(node.getId(), VolumeReport.getDefaultInstance())
                    .getVolumesMap()
                    .get(name);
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
