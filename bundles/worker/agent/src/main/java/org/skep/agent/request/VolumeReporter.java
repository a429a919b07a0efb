package org.skep.agent.request;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.volume.DiskUsageCache;
import org.skep.agent.volume.ModificationTimes;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.SkepException;
import org.skep.api.util.ChildProcess;
import org.skep.protocol.Times;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers a manager's questions about the data of volumes. */
public record VolumeReporter(TaskAttachments attachments, DiskUsageCache sizes) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeReporter.class);
    /** Matches the last line, which follows any errors. */
    private static final Pattern DU_TOTAL = Pattern.compile("(?m)^(\\d+)\\t.*\\n\\z");

    public VolumeReporter(TaskAttachments attachments) {
        this(attachments, new DiskUsageCache(VolumeReporter::diskUsage, InstantSource.system()));
    }

    public VolumeReport report(VolumeQuery query) throws InterruptedException {
        VolumeReport.Builder report = VolumeReport.newBuilder();
        try {
            for (String name : query.getNamesList()) {
                if (query.getMark() != VolumeQuery.Mark.UNCHANGED) {
                    mark(name, query.getMark() == VolumeQuery.Mark.OUTDATED);
                }
                VolumeData.Builder data = attachments.volumes().describe(name).toBuilder();
                if (query.getListUsers() && data.getExists()) {
                    addUsers(name, data);
                }
                if (query.getMeasure() && data.getExists()) {
                    measure(name, data);
                }
                report.putVolumes(name, data.build()).putDirectories(name, NodeVolumes.directoryOf(data.build()));
            }
            for (String path : query.getPathsList()) {
                // With the lock, a file system that hangs blocks only one thread, however often the leader asks.
                attachments.withUsers(
                        path,
                        none -> report.putPaths(path, attachments.volumes().describe(Path.of(path)))
                                .putPathIds(path, attachments.volumes().identify(Path.of(path)))
                                .putDirectories(path, attachments.volumes().directoryOfPath(Path.of(path))));
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("cannot report on volumes", e);
            report.setProblem(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
        return report.build();
    }

    private void mark(String name, boolean outdated) throws InterruptedException {
        attachments.withUsers(name, taskIds -> {
            if (!outdated || taskIds.isEmpty()) {
                attachments.volumes().setOutdated(name, outdated);
            }
            return null;
        });
    }

    /** Counts the containers, because the name of a task's container need not contain the task's ID. */
    private void addUsers(String name, VolumeData.Builder data) throws InterruptedException {
        attachments.withUsers(name, taskIds -> {
            List<String> containers = attachments.volumes().runningContainers(name);
            if (containers.size() > taskIds.size()) {
                containers.stream()
                        .filter(container -> taskIds.stream().noneMatch(container::contains))
                        .forEach(data::addOtherContainers);
            }
            return data.setInUse(!taskIds.isEmpty());
        });
    }

    /** Leaves the size or the modification time unset if the value is unknown. */
    private void measure(String name, VolumeData.Builder data) throws InterruptedException {
        try {
            Path directory = attachments.volumes().directory(name).toRealPath();
            sizes.get(directory).ifPresent(data::setSizeBytes);
            data.setModifiedAt(Times.timestamp(ModificationTimes.newest(directory)));
        } catch (IOException | SkepException e) {
            LOG.debug("cannot measure volume {}: {}", name, e.getMessage());
        }
    }

    /** Java reports only the length of a file, which includes the holes that a move preserves. */
    public static OptionalLong diskUsage(Path directory) throws InterruptedException {
        try {
            // The status is ignored: du also fails if a task deletes a file meanwhile, and still prints the total.
            Matcher total = DU_TOTAL.matcher(
                    ChildProcess.run("du", "-sk", directory.toString()).output());
            return total.find() ? OptionalLong.of(Long.parseLong(total.group(1)) << 10) : OptionalLong.empty();
        } catch (IOException e) {
            LOG.debug("cannot run du for {}: {}", directory, e.getMessage());
            return OptionalLong.empty();
        }
    }
}
