package org.skep.simulation.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.agent.request.VolumeReporter;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.volume.MarkerFile;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.SkepException;
import org.skep.api.volume.VolumeDescription;
import org.skep.control.server.NodeCall;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeTransfer;

/** Answers the leader's requests to hosts at once. A volume holds one file, which replaces the copy with rsync. */
public final class HostRequests implements NodeRequestBroker {

    public static final String DATA_FILE = "data";

    private final List<Host> hosts;
    private final Map<String, Optional<String>> sent = new HashMap<>();

    public HostRequests(List<Host> hosts) {
        this.hosts = hosts;
    }

    public Optional<Host> findConnected(String nodeId) {
        return hosts.stream()
                .filter(host -> host.nodeId.equals(nodeId) && host.isConnected())
                .findFirst();
    }

    @Override
    public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
        try {
            Host host = findConnected(nodeId)
                    .orElseThrow(() ->
                            SkepException.state(NodeCall.UNREACHABLE, "node " + nodeId + " is not connected", ""));
            responses.take(respond(host, request, responses).build());
            responses.end();
        } catch (SkepException e) {
            responses.fail(e);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
        return new Inbox<>();
    }

    private FromNode.Builder respond(Host host, ReachRequest request, MessageSink<FromNode> responses)
            throws IOException, InterruptedException {
        TaskAttachments attachments = host.agent.orElseThrow().attachments;
        FromNode.Builder response = FromNode.newBuilder();
        switch (request.getWhatCase()) {
            case IMAGE_PULL ->
                response.getImagePullBuilder()
                        .setError(pull(host, request.getImagePull().getImage()));
            case VOLUME_QUERY ->
                response.setVolumeReport(new VolumeReporter(attachments)
                        .report(request.getVolumeQuery().toBuilder()
                                .clearMeasure()
                                .build()));
            case VOLUME ->
                response.getVolumeBuilder()
                        .addAllTaskIds(attachments.deleteVolumeIfUnused(
                                "local",
                                new VolumeDescription(request.getVolume().getName(), Map.of()),
                                false));
            case VOLUME_TRANSFER -> {
                transfer(attachments.volumes(), request.getVolumeTransfer(), responses);
                response.getVolumeTransferBuilder().setDone(true);
            }
            default -> throw new AssertionError("unexpected request " + request);
        }
        return response;
    }

    private static String pull(Host host, String image) {
        try {
            host.engine.pullIfMissing(image, "");
            return "";
        } catch (SkepException e) {
            return e.line();
        }
    }

    private void transfer(NodeVolumes volumes, VolumeTransfer request, MessageSink<FromNode> responses)
            throws IOException, InterruptedException {
        String name = request.getName();
        if (request.getStep() == VolumeTransfer.Step.SEND) {
            Path file = volumes.directory(name).resolve(DATA_FILE);
            sent.put(name, Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty());
            FromNode.Builder started = FromNode.newBuilder();
            started.getVolumeTransferBuilder().getStartedAtBuilder();
            responses.take(started.build());
        } else if (request.getStep() == VolumeTransfer.Step.INSTALL) {
            Path directory = volumes.create(name);
            if (sent.get(name).isPresent()) {
                Files.writeString(directory.resolve(DATA_FILE), sent.get(name).get());
            }
            new MarkerFile(directory).write(request.getMarker());
        }
    }
}
