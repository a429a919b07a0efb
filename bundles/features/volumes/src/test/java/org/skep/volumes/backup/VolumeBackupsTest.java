package org.skep.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.service.component.ComponentConstants;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Ids;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.reach.ExecOutput;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.reach.ToNode;
import org.skep.protocol.reach.VolumeVerification;
import org.skep.protocol.session.Inbox;
import org.skep.protocol.session.MessageSink;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.volume.BackupSetting;
import org.skep.protocol.volume.BackupTarget;
import org.skep.protocol.volume.BackupTargetChanges;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.CreateBackupTargetRequest;
import org.skep.protocol.volume.SnapshotDeletion;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.SnapshotSelection;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.SwarmRestoreMode;
import org.skep.protocol.volume.UpdateBackupTargetRequest;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRequest;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupRun.State;
import org.skep.protocol.volume.VolumeBackupStep.Action;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeReport;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.VolumeBackupSummary;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.View;
import org.skep.store.testing.ManualLoops;

/** Tests the leader's side of backups and restores, with nodes that the test controls. */
class VolumeBackupsTest {
    private static final VolumeBackupPolicy LIVE = VolumeBackupPolicy.newBuilder()
            .setTarget("offsite")
            .setMode(VolumeBackupPolicy.Mode.LIVE)
            .build();
    private static final VolumeBackupPolicy DEFAULT =
            LIVE.toBuilder().clearMode().build();
    private static final VolumeBackupPolicy STOP =
            LIVE.toBuilder().setMode(VolumeBackupPolicy.Mode.STOP).build();

    private static final VolumeBackupPolicy OF_SWARM =
            LIVE.toBuilder().setSwarmBackupId("b1").build();

    private final ManagerFixture manager = ManagerFixture.leading();
    private final ManualLoops loops = new ManualLoops();
    private final BackupTargetOperations targets = new BackupTargetOperations(manager.access);
    private final VolumeBackupOperations backups = new VolumeBackupOperations(manager.access, loops.clock());
    private final ScriptedNodes nodes = new ScriptedNodes();
    private BackupReconciler leader;

    /** Responds immediately, except to the step that hangs. */
    private final class ScriptedNodes implements NodeRequestBroker {
        final List<String> steps = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> hanging = new CompletableFuture<>();
        volatile VolumeVerification verification;
        volatile VolumeData found = VolumeData.getDefaultInstance();
        volatile Action failingStep = Action.UNRECOGNIZED;
        volatile String failure = "BACKUP_FAILED";
        volatile Action hangingStep = Action.UNRECOGNIZED;

        @Override
        public MessageSink<ToNode> ask(String nodeId, ReachRequest request, MessageSink<FromNode> responses) {
            if (request.hasImagePull()) {
                FromNode.Builder pulled = FromNode.newBuilder();
                pulled.getImagePullBuilder();
                responses.take(pulled.build());
                return new Inbox<>();
            }
            if (request.hasVolumeQuery()) {
                responses.take(FromNode.newBuilder()
                        .setVolumeReport(VolumeReport.newBuilder().putVolumes("data", found))
                        .build());
                return new Inbox<>();
            }
            if (request.hasExec()) {
                steps.add("EXEC");
                responses.take(FromNode.newBuilder()
                        .setExec(ExecOutput.newBuilder().setErr(ByteString.copyFromUtf8("no database\n")))
                        .build());
                responses.take(FromNode.newBuilder()
                        .setExec(ExecOutput.newBuilder().setExitCode(2))
                        .build());
                return new Inbox<>();
            }
            if (request.hasVolumeVerification()) {
                verification = request.getVolumeVerification();
                steps.add("VERIFY" + (volume().getLock().getStopsTasks() ? " stopped" : ""));
                responses.take(FromNode.newBuilder()
                        .setVolumeBackup(VolumeBackupStepResult.newBuilder().setSnapshotId("abc"))
                        .build());
                return new Inbox<>();
            }
            Action action = request.getVolumeBackup().getAction();
            steps.add(action
                    + (request.getVolumeBackup().getFromCopy() ? " copy" : "")
                    + (volume().getLock().getStopsTasks() ? " stopped" : ""));
            VolumeBackupStepResult.Builder result = VolumeBackupStepResult.newBuilder()
                    .setSnapshotId("abc")
                    .addSnapshots(VolumeSnapshot.newBuilder().setId("abc"));
            if (action == failingStep) {
                result.getProblemBuilder().setCode(failure).setMessage("disk full");
            }
            if (action == hangingStep) {
                hanging.complete(null);
            } else {
                responses.take(FromNode.newBuilder().setVolumeBackup(result).build());
            }
            return new Inbox<>();
        }
    }

    @BeforeEach
    void createSwarm() {
        manager.store.write(tx -> tx.create(Cluster.newBuilder()
                .setId("c1")
                .setFeatureLevel(FeatureLevel.KNOWN)
                .build()));
        Node alpha = givenNode("n1", "alpha");
        givenNode("n2", "beta");
        givenSecret("key", "hunter2\n");
        givenSecret("s3", "# S3\nAWS_SECRET_ACCESS_KEY=a=b\n");
        targets.create(target("offsite", "/backups").setEnvSecret("s3").build());
        Volume volume = Volume.newBuilder()
                .setId("v1")
                .setSpec(VolumeSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("data")))
                .build();
        manager.store.write(tx -> tx.create(VolumeLocations.with(volume, alpha, VolumeLocation.State.CURRENT)));
        startLeader();
    }

    @AfterEach
    void stopLeader() throws InterruptedException {
        leader.close(ComponentConstants.DEACTIVATION_REASON_REFERENCE);
    }

    @Test
    void updatesOnlyTheNamedCredentialsOfATarget() {
        givenSecret("rotated", "AWS_ACCESS_KEY_ID=new\n");
        UpdateBackupTargetRequest.Builder request =
                UpdateBackupTargetRequest.newBuilder().setName("offsite").setEnvSecret("rotated");
        StoredBackupTarget before = new BackupTargets(manager.store.view()).get("offsite");

        assertThat(targets.update(
                        request.clone().setPasswordSecret("key").setDryRun(true).build()))
                .isEqualTo(BackupTargetChanges.newBuilder().setVariables(true).build());
        assertThat(new BackupTargets(manager.store.view()).get("offsite")).isEqualTo(before);

        targets.update(request.build());
        assertThat(new BackupTargets(manager.store.view()).get("offsite"))
                .isEqualTo(before.toBuilder()
                        .clearVariables()
                        .putVariables("AWS_ACCESS_KEY_ID", "new")
                        .build());
    }

    @Test
    void targetKeepsCredentialsOutOfResponses() {
        assertThat(targets.list().toString()).contains("AWS_SECRET_ACCESS_KEY").doesNotContain("hunter2", "a=b");
        StoredBackupTarget stored = new BackupTargets(manager.store.view()).get("offsite");
        assertThat(stored.getPassword()).isEqualTo("hunter2");
        assertThat(stored.getVariablesMap()).isEqualTo(Map.of("AWS_SECRET_ACCESS_KEY", "a=b"));
        assertRefused(
                "NOT_FOUND",
                "no such secret",
                () -> targets.create(target("other", "/b")
                        .setPasswordSecret(BackupTargets.secretName("offsite"))
                        .build()));
    }

    @Test
    void refusesInvalidTargets() {
        assertRefused(
                "NAME_CONFLICT",
                "offsite",
                () -> targets.create(target("offsite", "/b").build()));
        assertRefused(
                "INVALID_ARGUMENT",
                "invalid repository",
                () -> targets.create(target("t", "b").build()));
        assertRefused(
                "INVALID_ARGUMENT",
                "must not contain credentials",
                () -> targets.create(target("t", "s3:http://a:b@127.0.0.1/c").build()));
        assertRefused(
                "INVALID_ARGUMENT",
                "line 1 of secret key is not NAME=VALUE",
                () -> targets.create(target("t", "/b").setEnvSecret("key").build()));
        setPolicy(LIVE);
        assertRefused("IN_USE", "data", () -> targets.remove("offsite", false));
        targets.remove("offsite", true);
        assertRefused("NOT_FOUND", "no such backup target", () -> backups.backUp("data", LIVE));
    }

    @Test
    void refusesInvalidRequests() {
        assertRefused(
                "INVALID_ARGUMENT",
                "has no backup target",
                () -> backups.backUp("data", VolumeBackupPolicy.getDefaultInstance()));
        assertRefused(
                "INVALID_ARGUMENT",
                "never due",
                () -> setPolicy(LIVE.toBuilder().setSchedule("0 0 30 2 *").build()));
        assertRefused(
                "NOT_FOUND",
                "no such node",
                () -> backups.restore("data", selection("n9").build()));
        assertRefused(
                "INVALID_ARGUMENT",
                "invalid snapshot ID",
                () -> backups.restore(
                        "data", selection("n1").setSnapshot("--help").build()));
        assertThatThrownBy(() -> backups.restore(
                        "data", selection("n1").setSourceVolume("../other").build()))
                .isInstanceOf(SkepException.class);
        assertThat(volume().getBackup().getRunsList()).isEmpty();
    }

    @Test
    void stopsTasksOnlyWhileSaving() throws InterruptedException {
        backups.backUp(
                "data",
                STOP.toBuilder()
                        .setKeep(SnapshotRetention.newBuilder().setLast(1))
                        .build());

        assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
        assertThat(nodes.steps).containsExactly("PREPARE", "SAVE stopped", "FORGET");
        assertThat(volume().getBackup().getLastBackup().getSnapshotId()).isEqualTo("abc");
    }

    @ParameterizedTest
    @CsvSource({"PREPARE, PREPARE", "SAVE, PREPARE+SAVE stopped"})
    void failedBackupReleasesTasks(Action failing, String steps) throws InterruptedException {
        nodes.failingStep = failing;
        backups.backUp("data", STOP);

        assertThat(awaitResult().getProblem().getMessage()).isEqualTo("node alpha: disk full");
        assertThat(String.join("+", nodes.steps)).isEqualTo(steps);
        assertThat(volume().getBackup().hasLastBackup()).isFalse();
    }

    @Test
    void defaultBackupUploadsACopyAfterThePause() throws InterruptedException {
        backups.backUp("data", DEFAULT);

        assertThat(awaitResult().getConsistency()).isEqualTo(Consistency.CONSISTENT);
        assertThat(nodes.steps).containsExactly("PREPARE", "COPY", "PAUSE", "SAVE copy");
        assertThat(volume().getBackup().getRestoreNodeIdsList()).isEmpty();
        assertThat(alerts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"COPY, NO_SPACE", "PAUSE, PAUSE_TOO_LONG"})
    void savesTheLiveFilesWithAnAlertIfNoCopyIsPossible(Action step, String code) throws InterruptedException {
        nodes.failingStep = step;
        nodes.failure = code;
        backups.backUp("data", DEFAULT);

        assertThat(awaitResult().getConsistency()).isEqualTo(Consistency.NOT_CONSISTENT);
        assertThat(nodes.steps).endsWith(step.name(), "SAVE");
        assertThat(volume().getBackup().getRecoveryPointsList()).isEmpty();
        assertThat(alerts()).containsExactly("backup-not-consistent");

        setPolicy(LIVE);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void swarmBackupPausesOnceForTheVolumesOfATask() throws InterruptedException {
        Volume.Builder log = volume().toBuilder().setId("v2");
        log.getSpecBuilder().getAnnotationsBuilder().setName("log");
        ServiceSpec.Builder spec = ManagerFixture.spec("db").toBuilder();
        List.of("data", "log")
                .forEach(name -> spec.getTaskBuilder()
                        .getContainerBuilder()
                        .addMountsBuilder()
                        .setType(Mount.Type.VOLUME)
                        .setSource(name)
                        .setTarget("/" + name));
        manager.store.write(tx -> {
            tx.create(log.build());
            tx.create(Service.newBuilder().setId("s1").setSpec(spec).build());
        });
        backups.backUp("data", OF_SWARM);

        awaitResult();
        assertThat(nodes.steps)
                .containsExactly("PREPARE", "PREPARE", "COPY", "COPY", "PAUSE", "SAVE copy", "SAVE copy");
    }

    @ParameterizedTest
    @CsvSource({"PAUSE, PREPARE, 1+4+16+64+256", "STOP, PREPARE, 1+4+16+64+256", "STOP, SAVE, ''"})
    void failedScheduledBackupIsRetriedUnlessItHasStoppedTasks(
            VolumeBackupPolicy.Mode mode, Action failing, String minutes) throws InterruptedException {
        nodes.failingStep = failing;
        setPolicy(LIVE.toBuilder().setMode(mode).setSchedule("@weekly").build());
        loops.settle();
        List<String> delays = new ArrayList<>();
        do {
            loops.advance(untilNextRun());
            assertThat(awaitResult().getState()).isEqualTo(State.FAILED);
            loops.settle();
        } while (untilNextRun().toDays() == 0
                && delays.add(Long.toString(untilNextRun().toMinutes())));

        assertThat(String.join("+", delays)).isEqualTo(minutes);
    }

    private Duration untilNextRun() {
        return Duration.between(loops.now(), Times.instant(volume().getBackup().getNextRunAt()));
    }

    private List<String> alerts() {
        return new VolumeConditions(manager.store::view, loops.clock())
                .conditions().stream().map(Condition::type).toList();
    }

    @Test
    void failedBeforeCommandPreventsSnapshot() throws InterruptedException {
        givenWriter("", TaskState.RUNNING);
        backups.backUp("data", LIVE.toBuilder().addBefore("dump").build());

        assertThat(awaitResult().getProblem().getMessage())
                .isEqualTo("the before command failed in task db.1: exit status 2");
        assertThat(awaitResult().getProblem().getOutput()).isEqualTo("no database");
        assertThat(nodes.steps).containsExactly("PREPARE", "EXEC");
    }

    @Test
    void snapshotIsNotConsistentIfTheBeforeCommandCannotRun() throws InterruptedException {
        backups.backUp(
                "data",
                LIVE.toBuilder()
                        .setMode(VolumeBackupPolicy.Mode.STOP)
                        .addBefore("dump")
                        .build());

        assertThat(awaitResult().getConsistency()).isEqualTo(Consistency.NOT_CONSISTENT);
        assertThat(volume().getBackup().getRecoveryPointsList()).isEmpty();
    }

    @Test
    void runningBackupExcludesOtherOperationsUntilCancelled() throws Exception {
        startHangingBackup();

        assertRefused("VOLUME_BUSY", "a backup is in progress", () -> backups.backUp("data", LIVE));
        assertRefused("VOLUME_BUSY", "a backup is in progress", () -> VolumeLease.requireIdle(volume()));
        backups.cancel("data");

        assertThat(awaitResult().getProblem().getCode()).isEqualTo("CANCELLED");
    }

    @Test
    void hungBackupTimesOut() throws Exception {
        startHangingBackup();

        loops.advance(Duration.ofMinutes(61));

        assertThat(awaitResult().getProblem().getCode()).isEqualTo("BACKUP_TIMEOUT");
    }

    @Test
    void newLeaderRepeatsInterruptedBackup() throws Exception {
        startHangingBackup();

        leader.close(ComponentConstants.DEACTIVATION_REASON_REFERENCE);
        nodes.hangingStep = Action.UNRECOGNIZED;
        startLeader();

        assertThat(awaitResult().getState()).isEqualTo(VolumeBackupRun.State.SUCCEEDED);
        assertThat(volume().hasLock()).isFalse();
    }

    @Test
    void stoppedBundleReleasesTasksAndRepeatsTheBackupLater() throws Exception {
        startHangingBackup();

        leader.close(ComponentConstants.DEACTIVATION_REASON_BUNDLE_STOPPED);

        assertThat(volume().hasLock()).isFalse();
        nodes.hangingStep = Action.UNRECOGNIZED;
        startLeader();
        assertThat(awaitResult().getState()).isEqualTo(VolumeBackupRun.State.SUCCEEDED);
    }

    @Test
    void stoppedBundleFailsRestore() throws Exception {
        nodes.hangingStep = Action.INSTALL;
        backups.restore("data", selection("n1").build());
        loops.settle();
        nodes.hanging.get(1, TimeUnit.MINUTES);

        leader.close(ComponentConstants.DEACTIVATION_REASON_BUNDLE_STOPPED);

        assertThat(volume().hasLock()).isFalse();
        assertThat(volume().getBackup().getRuns(0).getProblem().getHint()).isEqualTo(SnapshotProcedures.REPEAT_RESTORE);
        startLeader();
        assertThat(nodes.steps).filteredOn(step -> step.startsWith("INSTALL")).hasSize(1);
    }

    @Test
    void eachDueTimeStartsOneBackupAcrossLeaderAndClockChanges() throws InterruptedException {
        setPolicy(LIVE.toBuilder().setSchedule("@hourly").build());
        loops.settle();
        assertThat(volume().getBackup().getRunsList()).isEmpty();

        for (int hour = 1; hour <= 20; hour++) {
            if (hour % 2 == 0) {
                leader.close(ComponentConstants.DEACTIVATION_REASON_REFERENCE);
                loops.stall(Duration.ofHours(1));
                startLeader();
            } else {
                loops.advance(Duration.ofHours(1));
            }
            assertThat(awaitResult().getScheduled()).isTrue();
            assertThat(nodes.steps).filteredOn("SAVE"::equals).hasSize(hour);
        }
        VolumeBackupRun last = awaitResult();
        loops.setBack(Duration.ofHours(2));
        loops.advance(Duration.ofHours(2));

        assertThat(awaitResult()).isEqualTo(last);
    }

    @Test
    void restoreAfterLostNodeMakesOtherNodeCurrent() throws InterruptedException {
        setDataNodeState(NodeStatus.State.DOWN);
        assertRefused(
                "NODE_UNREACHABLE",
                "alpha, which is down",
                () -> backups.restore("data", selection("").build()));

        backups.restore("data", selection("n2").build());

        assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
        assertThat(nodes.steps).containsExactly("LIST", "DOWNLOAD", "INSTALL stopped", "CLEAN_UP");
        assertThat(VolumeLocations.current(volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("n2");
    }

    @Test
    void failedRestoreKeepsLocation() throws InterruptedException {
        nodes.failingStep = Action.INSTALL;

        backups.restore("data", selection("n2").build());

        assertThat(awaitResult().getState()).isEqualTo(State.FAILED);
        assertThat(nodes.steps).containsExactly("LIST", "DOWNLOAD", "INSTALL stopped", "CLEAN_UP");
        assertThat(VolumeLocations.current(volume()))
                .extracting(VolumeLocation::getNodeId)
                .containsExactly("n1");
    }

    @Test
    void backupWaitsForNodeThatHasNotReconnected() throws InterruptedException {
        setDataNodeState(NodeStatus.State.UNKNOWN);
        backups.backUp("data", LIVE);
        loops.settle();
        assertThat(volume().getBackup().getRuns(0).getState()).isEqualTo(State.QUEUED);

        setDataNodeState(NodeStatus.State.READY);

        assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
    }

    @Test
    void backupWhoseWriterIsNotRunningYetFails() throws InterruptedException {
        givenWriter("", TaskState.STARTING);
        backups.backUp("data", LIVE.toBuilder().addBefore("dump").build());

        assertThat(awaitResult().getProblem().getMessage()).contains("the before command cannot run");
        assertThat(nodes.steps).containsExactly("PREPARE");
    }

    @Test
    void manualBackupKeepsTheStoredRetention() {
        setPolicy(LIVE.toBuilder()
                .setKeep(SnapshotRetention.newBuilder().setMonthly(12))
                .build());

        VolumeBackupRun run = backups.backUp(
                "data",
                LIVE.toBuilder()
                        .setKeep(SnapshotRetention.newBuilder().setLast(3))
                        .build());

        assertThat(run.getBackup().getKeep())
                .isEqualTo(
                        SnapshotRetention.newBuilder().setLast(3).setMonthly(12).build());
    }

    @Test
    void restoreReplacesOtherDataOnlyIfTheRequestNamesIt() throws InterruptedException {
        nodes.found = VolumeData.newBuilder()
                .setExists(true)
                .setHasContent(true)
                .setExternal(true)
                .build();

        backups.restore("data", selection("n2").build());
        assertThat(awaitResult().getProblem().getMessage()).isEqualTo("node beta has other data of volume data");
        assertThat(nodes.steps).containsExactly("LIST");

        backups.restore("data", selection("n2").setOverwrite(true).build());
        assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
        assertThat(VolumeLocations.current(volume()).get(0).getData().getExternal())
                .isTrue();
    }

    @Test
    void restoreBesideOtherContainerStopsNoTask() throws InterruptedException {
        nodes.found = VolumeData.newBuilder().addOtherContainers("psql").build();

        backups.restore("data", selection("n1").build());

        assertThat(awaitResult().getProblem().getMessage()).contains("in use by container psql");
        assertThat(nodes.steps).containsExactly("LIST");
    }

    @Test
    void limitsConcurrentListings() {
        // Each listing starts the next before it returns.
        manager.access.bindBroker((node, request, responses) -> {
            nodes.steps.add("started");
            backups.snapshots("data", selection("n1").build());
            return new Inbox<>();
        });

        assertRefused(
                "TOO_MANY_REQUESTS",
                "4 other listings",
                () -> backups.snapshots("data", selection("n1").build()));
        assertThat(nodes.steps).hasSize(4);
        manager.access.bindBroker(nodes);
        assertThat(backups.snapshots("data", selection("n1").build())).hasSize(1);
    }

    @Test
    void onlySchedulesAndRetentionRequireATarget() {
        VolumeBackupPolicy settings = STOP.toBuilder()
                .clearTarget()
                .addVerify("check")
                .setExclude(true)
                .build();
        setPolicy(settings);
        assertThat(volume().getSpec().getBackup()).isEqualTo(settings);

        assertRefused(
                "INVALID_ARGUMENT",
                "has no backup target",
                () -> setPolicy(settings.toBuilder().setSchedule("@daily").build()));
        assertRefused(
                "INVALID_ARGUMENT",
                "has no backup target",
                () -> setPolicy(settings.toBuilder()
                        .setKeep(SnapshotRetention.newBuilder().setLast(1))
                        .build()));
        assertRefused("INVALID_ARGUMENT", "cannot name a backup of the swarm", () -> setPolicy(OF_SWARM));
    }

    @Test
    void swarmBackupsKeepTheFailureOfTheVolumesOwnBackup() throws InterruptedException {
        nodes.failingStep = Action.SAVE;
        backups.backUp("data", LIVE);
        VolumeBackupRun failed = awaitResult();
        nodes.failingStep = Action.UNRECOGNIZED;

        for (int i = 0; i < 6; i++) {
            backups.backUp("data", OF_SWARM);
            assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
        }

        assertThat(volume().getBackup().getRunsList()).hasSize(5);
        assertThat(new VolumeBackupSummary(volume()).ownBackups()).containsExactly(failed);
    }

    @Test
    void restoreTestUsesTheServiceThatMountsTheVolume() throws InterruptedException {
        setPolicy(STOP.toBuilder().addVerify("count").build());
        backups.verify("data", selection("").build());
        assertThat(awaitResult().getProblem().getMessage()).endsWith("no service mounts the volume");

        ServiceSpec.Builder spec = ManagerFixture.spec("db").toBuilder();
        Mount mount = Mount.newBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource("data")
                .setTarget("/db")
                .build();
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addCommand("serve")
                .addEnv("NAME={{.Service.Name}}")
                .addMounts(mount)
                .addMounts(mount.toBuilder().setSource("other").setTarget("/other"));
        manager.store.write(
                tx -> tx.create(Service.newBuilder().setId("s1").setSpec(spec).build()));
        backups.verify("data", selection("").build());

        assertThat(awaitResult().getState()).isEqualTo(State.SUCCEEDED);
        assertThat(nodes.steps).containsExactly("LIST", "LIST", "VERIFY");
        ContainerSpec sent = nodes.verification.getCommand().getContainer();
        assertThat(sent.getCommandList()).containsExactly("count");
        assertThat(sent.getEnvList()).containsExactly("NAME=db");
        assertThat(sent.getMountsList()).containsExactly(mount);

        Volume.Builder ofStack = volume().toBuilder();
        ofStack.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        manager.store.write(tx -> tx.update(ofStack.build()));
        backups.verify("data", selection("").build());
        assertThat(awaitResult().getProblem().getMessage()).endsWith("no service of stack shop mounts the volume");
    }

    @Test
    void restorePausesSchedulesAndRetention() throws InterruptedException {
        VolumeBackupPolicy policy = LIVE.toBuilder()
                .setSchedule("@hourly")
                .setKeep(SnapshotRetention.newBuilder().setLast(1))
                .build();
        setPolicy(policy);
        setRestoreMode(SwarmRestoreMode.RESTORING);
        loops.advance(Duration.ofHours(3));
        assertThat(volume().getBackup().getRunsList()).isEmpty();
        Instant next = Times.instant(volume().getBackup().getNextRunAt());
        assertThat(next).isAfter(loops.now());

        backups.backUp("data", policy);
        assertThat(awaitResult().getWarnings(0)).contains("the swarm is being restored");
        assertThat(nodes.steps).containsExactly("PREPARE", "SAVE");

        setRestoreMode(SwarmRestoreMode.NOT_RESTORING);
        loops.advance(Duration.between(loops.now(), next));
        assertThat(awaitResult().getScheduled()).isTrue();
        assertThat(nodes.steps).endsWith("FORGET");
    }

    @Test
    void rehearsalNeverWritesToATarget() throws InterruptedException {
        backups.backUp("data", LIVE);
        setRestoreMode(SwarmRestoreMode.REHEARSAL);

        assertThat(awaitResult().getProblem().getCode()).isEqualTo("RESTORE_MODE");
        assertRefused("RESTORE_MODE", "cannot start a backup", () -> backups.backUp("data", LIVE));
        assertRefused(
                "RESTORE_MODE",
                "cannot start a snapshot deletion",
                () -> backups.forget(
                        "data",
                        SnapshotDeletion.newBuilder()
                                .setRepository(selection("n1"))
                                .addSnapshotIds("a".repeat(64))
                                .build()));
        assertThat(nodes.steps).isEmpty();
    }

    @Test
    void savesFilesThatNoTaskCanChangeWithoutTheBeforeCommand() throws InterruptedException {
        setPolicy(LIVE.toBuilder().addBefore("dump").build());
        backups.backUp("data", OF_SWARM.toBuilder().addBefore("dump").build());

        assertThat(awaitResult().getWarningsList()).singleElement().asString().contains("did not run");
        assertThat(nodes.steps).containsExactly("PREPARE", "SAVE");
    }

    @Test
    void beforeCommandOfAnUnknownUserStaysInTheVolumesStack() throws InterruptedException {
        givenWriter("billing", TaskState.RUNNING);
        givenStackVolume(LIVE.toBuilder().addBefore("dump"), volume -> {});

        backups.backUp("data", volume().getSpec().getBackup());

        assertThat(awaitResult().getProblem().getCode()).isEqualTo("FORBIDDEN");
        assertThat(nodes.steps).containsExactly("PREPARE");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"KEY=\"id\"", "KEY='id'", "KEY=id # backup user", "export KEY=id", "KEY = id", "\uFEFFKEY=id\r\n"
            })
    void readsCredentialsAsComposeDoes(String file) {
        givenSecret("env", file);
        targets.create(target("t", "/b").setEnvSecret("env").build());

        assertThat(new BackupTargets(manager.store.view()).get("t").getVariablesMap())
                .isEqualTo(Map.of("KEY", "id"));
    }

    @ParameterizedTest
    @CsvSource({
        "aws_access_key_id=hunter2, AWS_ACCESS_KEY_ID",
        "[default], section",
        "KEY=a$hunter2, single quotes",
        "KEY=${hunter2, single quotes",
        "my hunter2, NAME=VALUE",
        "KEY=\"a\"hunter2, closing quote"
    })
    void refusesUnclearCredentialsWithoutShowingThem(String file, String advice) {
        givenSecret("env", file);

        assertThatThrownBy(() ->
                        targets.create(target("t", "/b").setEnvSecret("env").build()))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line()).contains(advice).doesNotContain("hunter2"));
    }

    @Test
    void acceptsARestServerWithoutCredentialsInItsLocation() {
        targets.create(target("rest", "rest:http://127.0.0.1/swarm").build());

        assertRefused(
                "INVALID_ARGUMENT",
                "must not contain credentials",
                () -> targets.create(target("t", "rest:http://a:b@127.0.0.1/").build()));
    }

    @ParameterizedTest
    @CsvSource({"BACKUP_SETTING_BEFORE, PREPARE", "BACKUP_SETTING_MODE, PREPARE", "BACKUP_SETTING_KEEP, PREPARE+SAVE"})
    void scheduledBackupDoesNotApplyTheSettingOfARemovedUser(BackupSetting setting, String steps)
            throws InterruptedException {
        VolumeBackupPolicy.Builder policy = LIVE.toBuilder().setSchedule("@hourly");
        switch (setting) {
            case BACKUP_SETTING_BEFORE -> policy.addBefore("dump");
            case BACKUP_SETTING_MODE -> policy.setMode(VolumeBackupPolicy.Mode.STOP);
            default -> policy.getKeepBuilder().setLast(1);
        }
        givenWriter("shop", TaskState.RUNNING);
        givenStackVolume(
                policy,
                volume -> volume.getBackupBuilder()
                        .addUsersBuilder()
                        .setSetting(setting)
                        .setName("ci")
                        .setId("removed")
                        .setRole(UserRole.USER_ROLE_OPERATOR));
        loops.settle();
        loops.advance(Duration.ofHours(1));

        assertThat(awaitResult().toString()).contains("who chose it, was removed");
        assertThat(String.join("+", nodes.steps)).isEqualTo(steps);
    }

    @Test
    void stalledRunsDoNotStopScheduledBackups() {
        nodes.hangingStep = Action.PREPARE;
        for (String name : List.of("one", "two", "three", "four")) {
            Volume.Builder other = volume().toBuilder().setId(name);
            other.getSpecBuilder().getAnnotationsBuilder().setName(name);
            manager.store.write(tx -> tx.create(other.build()));
            backups.backUp(name, LIVE);
        }
        setPolicy(LIVE.toBuilder().setSchedule("* * * * *").build());
        loops.settle();
        loops.advance(Duration.ofMinutes(1));
        assertThat(volume().getBackup().getRuns(0).getState()).isEqualTo(State.QUEUED);

        loops.advance(Duration.ofMinutes(2));
        assertThat(volume().getBackup().getRuns(0).getState()).isEqualTo(State.RUNNING);
    }

    private void givenStackVolume(VolumeBackupPolicy.Builder policy, Consumer<Volume.Builder> change) {
        Volume.Builder volume = volume().toBuilder();
        volume.getSpecBuilder().setBackup(policy).getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        change.accept(volume);
        manager.store.write(tx -> tx.update(volume.build()));
    }

    private void givenWriter(String stack, TaskState state) {
        Task.Builder task = ManagerFixture.task("t1", "s1", "db", 1, state).setNodeId("n1");
        task.getServiceAnnotationsBuilder().putLabels(Stacks.LABEL, stack);
        task.getSpecBuilder()
                .getContainerBuilder()
                .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data"));
        manager.givenTask(task);
    }

    private void setRestoreMode(SwarmRestoreMode mode) {
        manager.store.write(tx -> tx.update(
                tx.cluster().orElseThrow().toBuilder().setRestoreMode(mode).build()));
    }

    private void setDataNodeState(NodeStatus.State state) {
        manager.store.write(tx -> tx.update(tx.nodes().get("n1").orElseThrow().toBuilder()
                .setStatus(NodeStatus.newBuilder().setState(state))
                .build()));
    }

    private void startLeader() {
        leader = new BackupReconciler(manager.store, loops, nodes);
        leader.start();
        loops.settle();
    }

    private void startHangingBackup() throws Exception {
        nodes.hangingStep = Action.SAVE;
        backups.backUp("data", STOP);
        loops.settle();
        nodes.hanging.get(1, TimeUnit.MINUTES);
        assertThat(volume().getLock().getStopsTasks()).isTrue();
    }

    /** Waits for the newest run to finish, and checks that the run has released the volume. */
    private VolumeBackupRun awaitResult() throws InterruptedException {
        loops.settle();
        Volume finished = manager.store
                .await(view -> BackupRuns.active(volume(view)).isEmpty(), Duration.ofMinutes(1))
                .volumes()
                .get("v1")
                .orElseThrow();
        assertThat(finished.hasLock()).isFalse();
        return finished.getBackup().getRuns(0);
    }

    private Volume volume() {
        return volume(manager.store.view());
    }

    private static Volume volume(View view) {
        return view.volumes().get("v1").orElseThrow();
    }

    private void setPolicy(VolumeBackupPolicy policy) {
        backups.setPolicy(VolumeBackupRequest.newBuilder()
                .setReference("data")
                .setPolicy(policy)
                .build());
    }

    private static SnapshotSelection.Builder selection(String nodeId) {
        return SnapshotSelection.newBuilder().setTarget("offsite").setNode(nodeId);
    }

    private static CreateBackupTargetRequest.Builder target(String name, String repository) {
        return CreateBackupTargetRequest.newBuilder()
                .setTarget(BackupTarget.newBuilder().setName(name).setRepository(repository))
                .setPasswordSecret("key");
    }

    private Node givenNode(String id, String hostname) {
        Node.Builder node = manager.givenNode(id, hostname).toBuilder();
        node.getDescriptionBuilder().setFeatureLevel(FeatureLevel.KNOWN);
        manager.store.write(tx -> tx.update(node.build()));
        return node.build();
    }

    private void givenSecret(String name, String value) {
        manager.store.write(tx -> tx.create(Secret.newBuilder()
                .setId(Ids.random())
                .setSpec(SecretSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(name))
                        .setData(ByteString.copyFromUtf8(value)))
                .build()));
    }
}
