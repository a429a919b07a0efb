package org.skep.volumes.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.skep.api.SkepException;
import org.skep.api.text.FailureText;
import org.skep.control.server.NodeCall;
import org.skep.control.server.volume.VolumeNodes;
import org.skep.control.server.volume.VolumeRestart;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.reach.FromNode;
import org.skep.protocol.reach.ReachRequest;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.protocol.value.GoDuration;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.protocol.volume.VolumeBackupRun;
import org.skep.protocol.volume.VolumeBackupStep;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.rules.volume.VolumeLease;
import org.skep.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The volumes that still take part in one run, under one {@link VolumeLease}. Used by one thread. */
final class RunGroup {
    private static final Duration STOP_MODE_TIMEOUT = Duration.ofHours(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(24);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(RunGroup.class);

    final Store store;
    final NodeRequestBroker broker;
    final VolumeLease lease;
    final InstantSource clock;
    final Instant startedAt;
    private final List<VolumeRun> members = new ArrayList<>();
    /** The volumes are saved one after another, so their time limits add up. */
    private final Duration timeout;

    interface Step {
        void run(VolumeRun member) throws InterruptedException;
    }

    RunGroup(Store store, NodeRequestBroker broker, VolumeLease lease, List<Volume> volumes, InstantSource clock) {
        this.store = store;
        this.broker = broker;
        this.lease = lease;
        this.clock = clock;
        startedAt = clock.instant();
        volumes.forEach(volume -> members.add(new VolumeRun(
                this, volume.getId(), Names.of(volume), volume.getBackup().getRuns(0))));
        timeout = members.stream()
                .map(member -> timeout(member.run().getBackup()))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static Duration timeout(VolumeBackupPolicy policy) {
        Duration byMode = policy.getMode() == VolumeBackupPolicy.Mode.STOP ? STOP_MODE_TIMEOUT : DEFAULT_TIMEOUT;
        return policy.hasTimeout() ? Times.duration(policy.getTimeout()) : byMode;
    }

    List<VolumeRun> members() {
        return List.copyOf(members);
    }

    /** A volume whose step fails leaves the run, and the other volumes continue. */
    void forEach(Step step) throws InterruptedException {
        for (VolumeRun member : members()) {
            try {
                step.run(member);
            } catch (SkepException e) {
                fail(member, e);
            }
        }
    }

    void succeed(VolumeRun member) throws InterruptedException {
        LOG.info("the {} of volume {} is complete", BackupRuns.noun(member.run()), member.name());
        finish(member, volume -> BackupRuns.succeed(volume, member.run().getId(), clock.instant()));
    }

    void fail(VolumeRun member, SkepException cause) throws InterruptedException {
        LOG.warn(
                "the {} of volume {} failed: {}",
                BackupRuns.noun(member.run()),
                member.name(),
                FailureText.describe(cause.getMessage(), "volume inspect " + member.name()));
        finish(member, volume -> BackupRuns.fail(volume, member.run().getId(), cause, clock.instant()));
    }

    /** Records the result and releases the volume, so that stopped tasks start again. */
    private void finish(VolumeRun member, UnaryOperator<Volume> result) throws InterruptedException {
        members.remove(member);
        try {
            lease.release(List.of(member.volumeId()), result);
            // The release writes nothing if the lock has expired.
            if (member.stored().isPresent()) {
                BackupRuns.update(store, member.volumeId(), result);
            }
        } catch (SkepException e) {
            LOG.warn(
                    "cannot record the {} of volume {}: {}",
                    BackupRuns.noun(member.run()),
                    member.name(),
                    e.getMessage());
        }
    }

    /** @param check throws to end the wait */
    VolumeBackupStepResult call(Node node, VolumeBackupStep.Builder step, Runnable check) throws InterruptedException {
        try (NodeCall call = NodeCall.start(
                broker, node, ReachRequest.newBuilder().setVolumeBackup(step).build())) {
            return BackupNodes.stepResult(node, await(call, check));
        }
    }

    FromNode await(NodeCall call, Runnable check) throws InterruptedException {
        while (true) {
            lease.keepAlive();
            Optional<FromNode> response = call.await(POLL_INTERVAL);
            if (response.isPresent()) {
                return response.get();
            }
            check.run();
        }
    }

    /** @param check throws to end a request */
    VolumeNodes nodes(Runnable check) {
        return new VolumeNodes(broker, () -> {
            lease.keepAlive();
            check.run();
        });
    }

    void stopTasks(Node node) throws InterruptedException {
        for (VolumeRun member : members) {
            BackupNodes.requireActive(new BackupNodes(store.view()).withId(node.getId()), member.volume());
            showStep("waiting for the images and the dependencies of the tasks");
            VolumeRestart.prepare(store, member.volume(), node, nodes(this::checkNotEnded));
        }
        record(run -> run.setStep("stopping the tasks").setStoppedTasks(true));
        lease.stopTasks();
        checkNotEnded();
    }

    void showStep(String step) throws InterruptedException {
        record(run -> run.setStep(step));
    }

    /** Changes the run in all volumes. */
    void record(Consumer<VolumeBackupRun.Builder> change) throws InterruptedException {
        lease.update(volume -> BackupRuns.change(volume, members.get(0).run().getId(), change));
    }

    void checkNotEnded() {
        members.forEach(VolumeRun::checkNotEnded);
    }

    void checkTimeout() {
        checkTimeout(startedAt, timeout);
    }

    void checkTimeout(Instant start, Duration limit) {
        if (clock.instant().isAfter(start.plus(limit))) {
            throw SkepException.state(
                    "BACKUP_TIMEOUT",
                    "the operation did not finish in " + GoDuration.print(limit),
                    members.get(0).run().hasBackup() ? "check the target, or raise --timeout" : "check the target");
        }
    }
}
