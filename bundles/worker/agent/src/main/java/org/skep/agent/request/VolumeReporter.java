package org.skep.agent.request;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.agent.task.TaskAttachments;
import org.skep.agent.volume.HelperProcess;
import org.skep.api.SkepException;
import org.skep.protocol.Times;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeQuery;
import org.skep.protocol.volume.VolumeReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers a manager's questions about the data of volumes. */
public record VolumeReporter(TaskAttachments attachments) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeReporter.class);
    private static final Pattern DU_TOTAL = Pattern.compile("^(\\d+)\\s(?:(\\d+)\\s)?");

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
                // Only GNU du reports the modification time.
                if (query.getMeasure() && data.getExists() && !measure(name, data, "--time", "--time-style=+%s")) {
                    measure(name, data);
                }
                report.putVolumes(name, data.build());
            }
            for (String path : query.getPathsList()) {
                // With the lock, a file system that hangs blocks only one thread, however often the leader asks.
                attachments.withUsers(path, none -> report.putPaths(
                                path, attachments.volumes().describe(Path.of(path)))
                        .putPathIds(path, attachments.volumes().identify(Path.of(path))));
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

    private ProcessBuilder du(String name, String... flags) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("du", "-sk"));
        command.addAll(List.of(flags));
        command.add(attachments.volumes().directory(name).toString());
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** @return whether du printed a size */
    private boolean measure(String name, VolumeData.Builder data, String... flags) throws InterruptedException {
        try (HelperProcess du = new HelperProcess(du(name, flags))) {
            // The status is ignored: du also fails if a task deletes a file meanwhile, and still prints the total.
            du.waitFor();
            Matcher total = DU_TOTAL.matcher(new String(du.output().readAllBytes(), StandardCharsets.UTF_8));
            if (!total.find()) {
                return false;
            }
            data.setSizeBytes(Long.parseLong(total.group(1)) << 10);
            if (total.group(2) != null) {
                data.setModifiedAt(Times.timestamp(Instant.ofEpochSecond(Long.parseLong(total.group(2)))));
            }
            return true;
        } catch (IOException | SkepException e) {
            LOG.debug("cannot measure volume {}: {}", name, e.getMessage());
            return false;
        }
    }
}
