package org.skep.simulation.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.agent.request.VolumeDeleter;
import org.skep.agent.request.VolumeReporter;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.volume.ModificationTimes;
import org.skep.api.SkepException;
import org.skep.control.server.NodeCall;
import org.skep.protocol.Times;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.skep.protocol.volume.VolumeTransfer;

/** Answers the leader's requests to hosts at once. Data moves in memory, without rsync. */
public final class HostRequests implements NodeRequestBroker {

    public final BackupRepository repository = new BackupRepository();

    private final List<Host> hosts;
    private final Map<String, Data> sent = new HashMap<>();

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
            if (host.dataObserver.responds(host)) {
                FromNode response = respond(host, request, responses).build();
                if (host.dataObserver.responds(host)) {
                    responses.take(response);
                    responses.end();
                }
            }
        } catch (SkepException e) {
            responses.fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return new Inbox<>();
    }

    /** Reports a fixed size, because each measurement of a size requires a process. */
    private static VolumeReport report(TaskAttachments attachments, VolumeQuery query)
            throws IOException, InterruptedException {
        VolumeReport report = new VolumeReporter(attachments)
                .report(query.toBuilder().clearMeasure().build());
        VolumeReport.Builder measured = report.toBuilder();
        for (Map.Entry<String, VolumeData> volume : report.getVolumesMap().entrySet()) {
            VolumeData data = volume.getValue();
            if (query.getMeasure() && !data.getDirectory().isEmpty()) {
                Instant newest = ModificationTimes.newest(Path.of(data.getDirectory()));
                measured.putVolumes(
                        volume.getKey(),
                        data.toBuilder()
                                .setSizeBytes(4096)
                                .setModifiedAt(Times.timestamp(newest))
                                .build());
            }
        }
        return measured.build();
    }

    private FromNode.Builder respond(Host host, ReachRequest request, MessageSink<FromNode> responses)
            throws IOException, InterruptedException {
        TaskAttachments attachments = host.agent.orElseThrow().attachments;
        VolumeDeleter deleter = new VolumeDeleter(host.agent.orElseThrow().keptVolumes);
        host.time.bootId = host.bootId();
        FromNode.Builder response = FromNode.newBuilder();
        switch (request.getWhatCase()) {
            case IMAGE_PULL ->
                response.getImagePullBuilder()
                        .setError(pull(host, request.getImagePull().getImage()));
            case VOLUME_QUERY -> response.setVolumeReport(report(attachments, request.getVolumeQuery()));
            case VOLUME -> response.setVolume(deleter.delete(request.getVolume()));
            case OLD_COPY -> response.setVolume(host.volumes.followRename(request.getOldCopy(), deleter::perform));
            case VOLUME_BACKUP -> response.setVolumeBackup(repository.perform(host, request.getVolumeBackup()));
            case VOLUME_TRANSFER -> {
                transfer(host, request.getVolumeTransfer(), responses);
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

    private void transfer(Host host, VolumeTransfer request, MessageSink<FromNode> responses)
            throws IOException, InterruptedException {
        String name = request.getName();
        TaskAttachments attachments = host.agent.orElseThrow().attachments;
        if (request.getStep() != VolumeTransfer.Step.SEND || request.getLast()) {
            attachments.whileUnused(name, () -> name);
        }
        if (request.getStep() == VolumeTransfer.Step.SEND) {
            attachments.volumes().directory(name);
            sent.put(name, host.volumes.open(name));
            FromNode.Builder started = FromNode.newBuilder();
            started.getVolumeTransferBuilder().getStartedAtBuilder();
            responses.take(started.build());
        } else if (!host.volumes.open(name).writes().isEmpty() && !request.getOverwrite()) {
            throw SkepException.state("VOLUME_FAILED", "the volume has data", "");
        } else if (request.getStep() == VolumeTransfer.Step.INSTALL) {
            host.volumes.write(name, sent.get(name));
            host.marker(name)
                    .write(request.getMarker().toBuilder().clearOutdatedAt().build());
        } else if (request.getFirst()) {
            host.volumes.write(name, Data.empty());
            host.marker(name).clear();
        }
    }
}
