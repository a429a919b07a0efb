package org.skep.control.server.volume;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.NodeFanOut;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.TaskNames;
import org.skep.protocol.Volume;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.reach.VolumeDeletion;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.View;

/**
 * Deletes the node-local data of a volume. The request goes to all nodes, because a node may have data that is not recorded.
 */
record VolumeDataRemover(Volume volume, View view) {

    /**
     * @return one line for each node on which data may remain
     * @throws org.skep.api.SkepException {@code IN_USE_BRIEFLY} if a node has stopping tasks that use the volume
     */
    List<String> delete(NodeRequestBroker broker, Set<String> externalNodeIds) {
        VolumeDeletion request = VolumeDeletion.newBuilder()
                .setName(Names.of(volume))
                .setDriver(volume.getSpec().getDriver().getName())
                .putAllOptions(volume.getSpec().getDriver().getOptionsMap())
                .build();
        List<Node> nodes = view.nodes().all().stream()
                .sorted(Comparator.comparing(Names::of))
                .toList();
        Map<String, VolumeAnswer> responses = new HashMap<>();
        nodes.stream()
                .collect(Collectors.partitioningBy(node -> externalNodeIds.contains(node.getId())))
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
