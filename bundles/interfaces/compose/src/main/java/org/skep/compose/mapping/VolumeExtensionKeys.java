package org.skep.compose.mapping;

import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.skep.compose.schema.CommandParser;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.rules.volume.DeletionRules;

/** The keys of {@code x-skep} on a top-level volume. */
final class VolumeExtensionKeys {
    private static final ScalarParser<Long> COUNT = ScalarParser.number(0, Integer.MAX_VALUE);

    private static final KeyTable<SnapshotRetention.Builder> KEEP = KeyTable.<SnapshotRetention.Builder>of(
            count("last", SnapshotRetention.Builder::setLast, "Number of newest snapshots to keep."),
            count("hourly", SnapshotRetention.Builder::setHourly, "Number of hourly snapshots to keep."),
            count("daily", SnapshotRetention.Builder::setDaily, "Number of daily snapshots to keep."),
            count("weekly", SnapshotRetention.Builder::setWeekly, "Number of weekly snapshots to keep."),
            count("monthly", SnapshotRetention.Builder::setMonthly, "Number of monthly snapshots to keep."),
            count("yearly", SnapshotRetention.Builder::setYearly, "Number of yearly snapshots to keep."));

    private static final KeyTable<VolumeBackupPolicy.Builder> BACKUP = KeyTable.<VolumeBackupPolicy.Builder>of(
            SchemaKey.of(
                    "target",
                    ScalarParser.STRING,
                    (policy, name) -> policy.setTarget(name),
                    "Name of the backup target. Required for `schedule` and `keep`."),
            SchemaKey.of(
                    "schedule",
                    ScalarParser.STRING,
                    (policy, expression) -> policy.setSchedule(expression),
                    "Cron expression. Without a schedule, backups run only on demand."),
            SchemaKey.of(
                    "timezone",
                    ScalarParser.STRING,
                    (policy, zone) -> policy.setTimezone(zone),
                    "Time zone of the schedule. Default: UTC."),
            SchemaKey.of(
                    "mode",
                    ScalarParser.oneOf(VolumeBackupPolicy.Mode.class),
                    (policy, mode) -> policy.setMode(mode),
                    "`pause` (default), `stop` or `live`."),
            SchemaKey.of(
                    "max-pause",
                    ScalarParser.DURATION,
                    (policy, limit) -> policy.setMaxPause(limit),
                    "Time limit of the pause. Default: `10s`."),
            new SchemaKey<VolumeBackupPolicy.Builder>(
                    "before",
                    CommandParser.INSTANCE,
                    (policy, command, where) -> policy.addAllBefore(readCommand(command, where)),
                    "Command to run in the volume's task before a backup. A string runs with `sh -c`."),
            new SchemaKey<VolumeBackupPolicy.Builder>(
                    "verify",
                    CommandParser.INSTANCE,
                    (policy, command, where) -> policy.addAllVerify(readCommand(command, where)),
                    "Command that must succeed on a restored copy in a restore test. A string runs with `sh -c`."),
            SchemaKey.of(
                    "exclude",
                    ScalarParser.BOOLEAN,
                    (policy, exclude) -> policy.setExclude(exclude),
                    "Leave the volume out of backups of the whole swarm."),
            SchemaKey.of(
                    "timeout",
                    ScalarParser.DURATION,
                    (policy, timeout) -> policy.setTimeout(timeout),
                    "Time limit of a backup. Default: `1h` in mode `stop`, otherwise `24h`."),
            SchemaKey.of("keep", KEEP, (policy, applier) -> applier.accept(policy.getKeepBuilder()), ""));

    static final KeyTable<VolumeSpec.Builder> KEYS = KeyTable.<VolumeSpec.Builder>of(
            SchemaKey.of(
                    "relocate",
                    ScalarParser.oneOf(RelocatePolicy.class, Set.of(RelocatePolicy.RELOCATE_POLICY_UNSPECIFIED)),
                    (volume, policy) -> volume.setRelocate(policy),
                    "`copy`, `wait`, `restore` or `empty`. See [Volumes](../guides/volumes.md)."),
            SchemaKey.of(
                    "restore-after",
                    ScalarParser.DURATION,
                    (volume, delay) -> volume.setRestoreAfter(delay),
                    "How long the node must be down before the policy `restore` applies. Default: `5m`."),
            SchemaKey.withPath("backup", BACKUP, VolumeExtensionKeys::setBackup, ""));

    private VolumeExtensionKeys() {}

    private static SchemaKey<SnapshotRetention.Builder> count(
            String name, BiConsumer<SnapshotRetention.Builder, Integer> setter, String description) {
        return SchemaKey.of(name, COUNT, (keep, count) -> setter.accept(keep, count.intValue()), description);
    }

    private static void setBackup(
            VolumeSpec.Builder volume, Consumer<VolumeBackupPolicy.Builder> applier, ValuePath where) {
        applier.accept(volume.getBackupBuilder());
        VolumeBackupPolicy policy = volume.getBackup();
        if (policy.getTarget().isEmpty() && (!policy.getSchedule().isEmpty() || !DeletionRules.keepsAll(policy))) {
            where.error("there is no target for 'schedule' or 'keep': set 'target' to the name of a backup target");
        }
    }

    private static List<String> readCommand(YamlNode command, ValuePath where) {
        if (command instanceof YamlNode.Sequence) {
            return StringListParser.INSTANCE.read(command, where).orElse(List.of());
        }
        return ScalarParser.STRING
                .read(command, where)
                .filter(text -> !text.isBlank())
                .map(text -> List.of("sh", "-c", text))
                .orElse(List.of());
    }
}
