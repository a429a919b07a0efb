package org.skep.backups.command;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.command.CommandName;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.state.BackupJob;
import org.skep.command.support.FormatOption;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code backup status}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("backup status")
@Needs(Permission.MANAGE_SWARM)
@Command(name = "status", description = "Show what would be lost if all hosts failed now, and the schedules")
public final class BackupStatus implements ShellCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    private final SwarmBackupToTarget backups;

    @Activate
    public BackupStatus(@Reference SwarmBackupToTarget backups) {
        this.backups = backups;
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {
        LossReport report = backups.report();
        return format.isSet() ? format.print(tree(report)) : SwarmBackupToTarget.status(report);
    }

    static Map<String, Object> tree(LossReport report) {
        return new TreeMap<>(Map.of(
                "Data",
                        report.lines().stream()
                                .map(line -> new TreeMap<>(
                                        Map.of("Data", line.data(), "Loss", line.loss(), "Details", line.details())))
                                .toList(),
                "Jobs",
                        report.knownJobs().stream()
                                .map(job -> tree(report, job))
                                .toList(),
                "HeldBackups", List.copyOf(report.findings().heldBackups())));
    }

    private static Map<String, Object> tree(LossReport report, BackupJob job) {
        Map<String, Object> tree =
                new TreeMap<>(Map.of("Kind", job.verb(), "Target", job.target(), "Status", report.nextRun(job)));
        report.plugin()
                .get(BackupJob.SETTINGS, job.key())
                .ifPresent(settings -> tree.putAll(Map.of(
                        "Schedule", settings.schedule(),
                        "Timezone", settings.timezone().isEmpty() ? "UTC" : settings.timezone(),
                        "NextDue", settings.nextDue().toString())));
        report.plugin()
                .get(BackupJob.RESULT, job.key())
                .ifPresent(result -> tree.put(
                        "LastRun",
                        new TreeMap<>(Map.of(
                                "FinishedAt", result.finishedAt().toString(),
                                "Succeeded", !result.failed(),
                                "Problems", result.problems(),
                                "Warnings", result.warnings()))));
        return tree;
    }
}
