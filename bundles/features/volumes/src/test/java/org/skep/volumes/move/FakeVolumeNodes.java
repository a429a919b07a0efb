package org.skep.volumes.move;

import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.VolumeAnswer;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeMarker;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.protocol.volume.VolumeTransferOutput;

/** Nodes that keep the content of one volume in memory, and respond at once. */
final class FakeVolumeNodes implements NodeRequestBroker {
    /** The volume's content by node ID. */
    final Map<String, String> content = new HashMap<>();

    final Map<String, String> staged = new HashMap<>();
    final Set<String> external = new HashSet<>();
    final Set<String> setAside = new HashSet<>();

    /** Called with the node's ID before and after each request takes effect. An exception fails the request. */
    Consumer<String> onStep = node -> {};

    /** Whether all nodes use the content of node a. */
    boolean shareEngine;

    /** The nodes on which a container that is not a task uses the volume. */
    final Set<String> withOtherContainer = new HashSet<>();

    final Map<String, VolumeMarker> markers = new HashMap<>();
    Instant modifiedAt = Instant.EPOCH;

    private String sent;

    @Override
    public MessageSink<ToNode> ask(String node, ReachRequest request, MessageSink<FromNode> responses) {
        try {
            onStep.accept(node);
            List<FromNode.Builder> messages = handle(shareEngine ? "a" : node, request);
            onStep.accept(node);
            messages.forEach(message -> responses.take(message.build()));
            responses.end();
        } catch (SkepException e) {
            responses.fail(e);
        }
        return new Inbox<>();
    }

    private List<FromNode.Builder> handle(String node, ReachRequest request) {
        if (request.hasImagePull()) {
            FromNode.Builder pulled = FromNode.newBuilder();
            pulled.getImagePullBuilder();
            return List.of(pulled);
        }
        if (request.hasVolumeQuery()) {
            if (request.getVolumeQuery().getMark() == VolumeQuery.Mark.OUTDATED) {
                markers.put(
                        node,
                        VolumeMarker.newBuilder()
                                .setOutdatedAt(Times.timestamp(modifiedAt))
                                .build());
            }
            VolumeData.Builder data = VolumeData.newBuilder()
                    .setExists(content.containsKey(node))
                    .setDirectoryId(content.containsKey(node) ? node : "")
                    .setHasContent(!content.getOrDefault(node, "").isEmpty())
                    .setExternal(external.contains(node))
                    .setModifiedAt(Times.timestamp(modifiedAt))
                    .setMarker(markers.getOrDefault(node, VolumeMarker.getDefaultInstance()));
            if (withOtherContainer.contains(node)) {
                data.addOtherContainers("psql");
            }
            if (request.getVolumeQuery().getMeasure()) {
                data.setSizeBytes(content.getOrDefault(node, "").length());
            }
            return List.of(FromNode.newBuilder()
                    .setVolumeReport(VolumeReport.newBuilder()
                            .putVolumes(request.getVolumeQuery().getNames(0), data.build())));
        }
        if (request.hasOldCopy()) {
            setAside.add(content.remove(node));
            external.remove(node);
            markers.remove(node);
            return List.of(FromNode.newBuilder().setVolume(VolumeAnswer.getDefaultInstance()));
        }
        if (request.hasVolume()) {
            staged.remove(node);
            if (!external.contains(node) || request.getVolume().getExternal()) {
                content.remove(node);
            }
            return List.of(FromNode.newBuilder().setVolume(VolumeAnswer.getDefaultInstance()));
        }
        FromNode.Builder done = FromNode.newBuilder()
                .setVolumeTransfer(VolumeTransferOutput.newBuilder().setDone(true));
        switch (request.getVolumeTransfer().getStep()) {
            case SEND -> {
                sent = content.get(node);
                return List.of(
                        FromNode.newBuilder()
                                .setVolumeTransfer(
                                        VolumeTransferOutput.newBuilder().setStartedAt(Timestamp.getDefaultInstance())),
                        done);
            }
            case RECEIVE -> {
                if (!content.getOrDefault(node, "").isEmpty()
                        && !request.getVolumeTransfer().getOverwrite()) {
                    throw SkepException.state("VOLUME_EXISTS", "the volume has data", "");
                }
                content.put(node, "");
                staged.put(node, sent);
            }
            default -> {
                content.put(node, staged.remove(node));
                markers.put(node, request.getVolumeTransfer().getMarker());
            }
        }
        return List.of(done);
    }
}
