package org.skep.simulation.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.skep.backups.SampleServices;
import org.skep.backups.SimulatedAgents.Snapshot;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.coverage.LossReport;
import org.skep.backups.job.SimulatedTarget;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.restore.RestoredRetention;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.stack.StackSpec;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeSnapshot;

/** The steps and the model of backups. The data is in a second stack, which the limited user may deploy too. */
final class BackupSteps {
    static final String STACK = "shop-db";

    private static final String SERVICE = "shop-db_db";
    private static final String VOLUME = "shop-db_data";

    /** @param data the content of the volume, which is unique for each snapshot */
    record Saved(String id, Facts serving, String data) {}

    /** The backups of the swarm that must exist, oldest first. */
    final List<Saved> backups = new ArrayList<>();

    private final Shop shop;
    private final SimulatedTarget target;
    private final Set<String> lostData = new HashSet<>();

    /** For each scheduled snapshot, oldest first: the number of snapshots that its retention keeps. */
    private final Map<String, Integer> promised = new LinkedHashMap<>();

    private int keepLast;
    private int writes;

    BackupSteps(Shop shop, Path stateDir) {
        this.shop = shop;
        this.target = new SimulatedTarget(stateDir, shop.swarm);
    }

    private static VolumeBackupPolicy.Builder policy(int keep) {
        return VolumeBackupPolicy.newBuilder()
                .setTarget(SimulatedSwarm.TARGET)
                .setSchedule("* * * * *")
                .setKeep(SnapshotRetention.newBuilder().setLast(keep));
    }

    /** A deploy's retention applies to later snapshots, and a limited user cannot shorten the retention. */
    void deploy(String user, int keep) {
        Annotations.Builder member = Annotations.newBuilder().putLabels(Stacks.LABEL, STACK);
        StackSpec.Builder stack = StackSpec.newBuilder()
                .addServices(SampleServices.service(SERVICE, "db", VOLUME).setAnnotations(member.setName(SERVICE)));
        stack.addVolumesBuilder().setAnnotations(member.setName(VOLUME)).setBackup(policy(keep));
        shop.deploy(user, stack, false, "");
        keepLast = user.equals(Shop.ADMIN) ? keep : Math.max(keep, keepLast);
    }

    /** Only an admin's command applies a retention to the existing snapshots. */
    void setRetention(String user, int keep) {
        shop.as(user)
                .call(leader -> leader.setVolumeBackupPolicy(VolumeBackupRequest.newBuilder()
                        .setReference(VOLUME)
                        .setPolicy(policy(keep))
                        .addNamed(BackupSetting.BACKUP_SETTING_KEEP)
                        .build()));
        keepLast = keep;
        promised.replaceAll((id, earlier) -> keep);
    }

    void runSchedule() throws InterruptedException {
        for (int minute = 0; minute < 2; minute++) {
            shop.swarm.settle();
            shop.swarm.runVolumeOperations();
            checkRepository();
        }
    }

    private String write() {
        String data = "write " + ++writes;
        target.swarm.agents.write(
                target.swarm.runningTasks(SERVICE).findFirst().orElseThrow().getNodeId(), VOLUME, data);
        return data;
    }

    void backUp(Facts serving, int keep) throws IOException, InterruptedException {
        String data = write();
        backups.add(new Saved(target.backUp(keep), serving, data));
        backups.subList(0, keep == 0 ? 0 : Math.max(0, backups.size() - keep)).clear();
        write();
    }

    /** Deletes a part of a backup, without a command. */
    void lose(Saved backup, boolean state) {
        if (state) {
            target.deleteBackups(List.of(backup.id()));
            backups.remove(backup);
        } else {
            shop.swarm.agents.snapshots.removeIf(snapshot -> isOf(backup, snapshot));
            lostData.add(backup.data());
        }
    }

    private static boolean isOf(Saved backup, Snapshot snapshot) {
        return snapshot.content().equals(backup.data()) && snapshot.listed().getSwarmBackupIdsCount() > 0;
    }

    boolean isComplete(Saved backup) {
        return !lostData.contains(backup.data());
    }

    BackupContent open(Saved backup) {
        return target.open(target.backups(), backup.id());
    }

    void checkData(Saved restored) {
        assertThat(target.swarm.runningData(SERVICE)).as("the restored data").containsExactly(restored.data());
    }

    void check() throws InterruptedException {
        checkRepository();
        List<LossReport.Line> status = target.status();
        boolean inNewestBackup = !backups.isEmpty() && isComplete(backups.getLast());
        assertThat(status.get(0).loss().startsWith("Changes"))
                .as("whether the status shows the state as saved")
                .isEqualTo(!backups.isEmpty());
        LossReport.Line volume = status.get(1);
        assertThat(volume.loss().startsWith("Changes") && !volume.details().contains("volume restore"))
                .as("whether the status shows the volume in the newest backup")
                .isEqualTo(inNewestBackup);
    }

    private void checkRepository() {
        List<Snapshot> snapshots = target.swarm.agents.snapshots;
        assertThat(target.backups())
                .as("the backups")
                .extracting(VolumeSnapshot::getId)
                .containsAll(backups.stream().map(Saved::id).toList());
        assertThat(backups)
                .as("the snapshots of the backups")
                .allMatch(backup ->
                        !isComplete(backup) || snapshots.stream().anyMatch(snapshot -> isOf(backup, snapshot)));

        List<String> scheduled = snapshots.stream()
                .filter(snapshot -> snapshot.listed().getSwarmBackupIdsCount() == 0)
                .map(Snapshot::id)
                .toList();
        scheduled.forEach(id -> promised.putIfAbsent(id, keepLast));
        int newer = promised.size();
        for (Map.Entry<String, Integer> snapshot : promised.entrySet()) {
            newer--;
            assertThat(scheduled.contains(snapshot.getKey()) || newer >= snapshot.getValue())
                    .as("whether a snapshot has lasted for its retention")
                    .isTrue();
        }
        promised.keySet().retainAll(scheduled);
    }

    /** Restores the swarm on a new host, where the shortest retention must keep the newer backups. */
    void restoreSwarm(Saved backup) throws IOException, InterruptedException {
        try (SimulatedSwarm restored =
                shop.swarm.rebuild(RestoredRetention.open(target, backup.id()).backup(), 1, false)) {
            target.swarm = restored;
            restored.join("host3");
            checkData(backup);
            String image = "app:" + backup.serving().get(Key.IMAGE);
            assertThat(restored.runningImages(ShopFiles.WEB))
                    .as("the restored tasks")
                    .containsExactly(image, image);

            backups.subList(0, backups.indexOf(backup) + 1).clear();
            promised.clear();
            target.backUp(1);
            checkRepository();
        }
    }
}
