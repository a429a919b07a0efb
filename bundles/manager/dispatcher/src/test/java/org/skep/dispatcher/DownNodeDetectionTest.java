package org.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.daemon.Endpoint;
import org.skep.dispatcher.InProcessDispatcher.TestCaller;
import org.skep.protocol.Cluster;
import org.skep.protocol.NodeStatus.State;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.rules.ConstraintRejection;
import org.skep.store.Consensus.Member;

/** Tests which nodes are marked down, and when. */
class DownNodeDetectionTest extends RemoteSessionFixture {

    @Test
    void marksNodeDownWithinOnePeriodWhenHostIsUnreachable() {
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofMinutes(1));
        silentHosts.add(WORKER);
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);

        loops.advance(Duration.ofMillis(4400));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofMillis(1100));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
        assertThat(node("n3").getStatus().hasSince()).isTrue();
        assertThat(worker.session.code()).isEqualTo(Status.Code.ABORTED);

        open(daemon());
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        assertThat(node("n3").getStatus().hasSince()).isFalse();
    }

    @Test
    void isolatedLeaderMarksNoNodeDown() {
        open(daemon());
        consensus.isolated = true;
        loops.advance(Duration.ofSeconds(20));
        assertThat(node("n3").getStatus().getState()).isNotEqualTo(State.DOWN);

        consensus.isolated = false;
        loops.advance(Duration.ofMinutes(1));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void allowsThreePeriodsWhenHostIsReachable() {
        open(daemon());
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void probesHostAgainAfterItResponded() {
        open(daemon());
        loops.advance(Duration.ofSeconds(6));
        silentHosts.add(WORKER);
        loops.advance(Duration.ofSeconds(4));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void marksStockEngineDownEarlyWhenHostIsUnreachable() {
        open(TestCaller.engine("n3"));
        loops.advance(Duration.ofSeconds(1));
        silentHosts.add(WORKER);
        loops.advance(Duration.ofSeconds(6));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofMillis(1600));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void allowsStockEngineThreePeriods() {
        open(TestCaller.engine("n3"));
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void allowsRestartTimeWhenLiveConnectionCloses() {
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofSeconds(10));
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void doublesGracePeriodAfterGracefulStop() {
        RemoteWorker worker = open(daemon());
        assertThat(worker.sendDisconnectNotice("stop").code()).isEqualTo(Status.Code.OK);
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(29));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allowsTwoMinutesForUpgradeRestart(boolean rolledBack) {
        RemoteWorker worker = open(daemon());
        store.write(tx -> {
            Cluster.Builder cluster = tx.cluster().orElseThrow().toBuilder();
            if (rolledBack) {
                cluster.getUpgradeBuilder().addStopping("n3");
            } else {
                cluster.getUpgradeBuilder().addRestarting("n3").getToBuilder().setVersion("2.0.0");
            }
            tx.update(cluster.build());
        });
        worker.sendDisconnectNotice("stop");
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(119));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void marksLeavingNodeDownImmediately() {
        RemoteWorker worker = open(daemon());
        worker.sendDisconnectNotice("leave");
        worker.session.cancel();
        loops.settle();
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void appliesLateDisconnectNotice() {
        RemoteWorker worker = open(daemon());
        worker.session.cancel();
        worker.sendDisconnectNotice("leave");
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);

        RemoteWorker next = open(daemon());
        worker.sendDisconnectNotice("leave");
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        assertThat(next.session.end).isEmpty();
    }

    @Test
    void allowsNoGraceAfterSilenceWhenHostIsUnreachable() {
        RemoteWorker worker = open(daemon());
        loops.advance(Duration.ofSeconds(1));
        silentHosts.add(WORKER);
        loops.advance(Duration.ofSeconds(3));
        worker.session.cancel();
        loops.settle();
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofMillis(1600));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 13})
    void countsEarlierSilenceTowardGracePeriod(int silence) {
        RemoteWorker worker = open(daemon().through("n2"));
        loops.advance(Duration.ofSeconds(silence));
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(14 - silence));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void newLeaderMarksUnreachableManagerDownEarly() throws InterruptedException {
        open(TestCaller.daemon("n2", "x"));
        consensus.members = List.of(member("n1", true), member("n2", false));
        silentHosts.add(new Endpoint("10.0.0.2", 2377));
        changeLeader();
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.UNKNOWN);
        loops.advance(Duration.ofMillis(2100));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void newLeaderMarksUnreachableWorkerDownAfterOnePeriod() throws InterruptedException {
        sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(1));
        silentHosts.add(WORKER);
        changeLeader();
        loops.advance(Duration.ofMillis(4400));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.UNKNOWN);
        loops.advance(Duration.ofMillis(1100));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void newLeaderWaitsForSlowWorker() throws InterruptedException {
        sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(1));
        assertNewLeaderWaitsSixPeriods();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newLeaderWaitsForSlowWorkerBehindFirewall(boolean respondedEarlier) throws InterruptedException {
        if (respondedEarlier) {
            sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(1));
            changeLeader();
        }
        silentHosts.add(WORKER);
        sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(1));
        assertNewLeaderWaitsSixPeriods();
    }

    private void assertNewLeaderWaitsSixPeriods() throws InterruptedException {
        changeLeader();
        loops.advance(Duration.ofSeconds(29));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.UNKNOWN);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void newLeaderWaitsForRestartingManager() throws InterruptedException {
        open(TestCaller.daemon("n2", "x"));
        consensus.members = List.of(member("n1", true), member("n2", false));
        changeLeader();
        loops.advance(Duration.ofSeconds(29));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.UNKNOWN);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void keepsManagerThatRegainedRaftContact() throws InterruptedException {
        open(TestCaller.daemon("n2", "x"));
        consensus.members = List.of(member("n1", true), member("n2", false));
        silentHosts.add(new Endpoint("10.0.0.2", 2377));
        changeLeader();
        loops.advance(Duration.ofMillis(1100));
        consensus.members = List.of(member("n1", true), member("n2", true));
        loops.advance(Duration.ofSeconds(20));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.UNKNOWN);
    }

    @Test
    void orphansTasksAfterOneDayAcrossLeaderChanges() throws InterruptedException {
        store.write(tx -> tx.create(task("t1", "n3").toBuilder()
                .setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING))
                .build()));
        store.write(tx -> tx.create(task("t2", "n3").toBuilder()
                .setStatus(ConstraintRejection.status())
                .build()));
        open(daemon());
        loops.advance(Duration.ofSeconds(1));
        silentHosts.add(WORKER);
        loops.advance(Duration.ofSeconds(5));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
        loops.advance(Duration.ofHours(13));
        changeNode(
                "n3",
                node -> node.setSpec(node.getSpec().toBuilder()
                        .setAnnotations(
                                node.getSpec().getAnnotations().toBuilder().putLabels("a", "b"))));
        changeLeader();
        loops.advance(Duration.ofHours(10).plusMinutes(55));
        assertThat(find("t1").getStatus().getState()).isEqualTo(TaskState.RUNNING);
        loops.advance(Duration.ofMinutes(10));
        assertThat(find("t1").getStatus().getState()).isEqualTo(TaskState.ORPHANED);
        assertThat(find("t2").getStatus().getState())
                .as("a task that may still be running is orphaned too")
                .isEqualTo(TaskState.ORPHANED);
    }

    @Test
    void ignoresProbesOfHostThatNeverResponded() {
        silentHosts.add(WORKER);
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofSeconds(10));
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void repeatsFailedBaselineProbeOnNewSession() {
        silentHosts.add(WORKER);
        open(daemon());
        loops.advance(Duration.ofSeconds(20));
        silentHosts.remove(WORKER);
        sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(3));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);

        silentHosts.add(WORKER);
        loops.advance(Duration.ofSeconds(6));

        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatsFailedBaselineProbeDuringSession(boolean newLeader) throws InterruptedException {
        if (newLeader) {
            sendHeartbeatsFor(open(daemon()), Duration.ofSeconds(3));
            changeLeader();
        }
        silentHosts.add(WORKER);
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofSeconds(1));
        silentHosts.remove(WORKER);
        sendHeartbeatsFor(worker, Duration.ofSeconds(2));

        silentHosts.add(WORKER);
        loops.advance(Duration.ofMillis(5100));

        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void detectsHostFailureRightAfterSessionOpens() {
        open(daemon());
        silentHosts.add(WORKER);
        loops.advance(Duration.ofMillis(5100));

        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void keepsManagerWhileLeaderHasRaftContact() {
        consensus.members = List.of(member("n1", true), member("n2", true));
        silentHosts.add(MANAGER);
        open(TestCaller.daemon("n2", "x"));
        loops.advance(Duration.ofSeconds(29));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.READY);

        consensus.members = List.of(member("n1", true), member("n2", false));
        loops.advance(Duration.ofMillis(1100));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void keepsManagerWhileOtherManagersHaveRaftContact() {
        consensus.members = List.of(member("n1", true), new Member("n2", true, false, 0, true));
        RemoteWorker manager = open(TestCaller.daemon("n2", "x"));
        sendHeartbeatsFor(manager, Duration.ofSeconds(3));
        silentHosts.add(MANAGER);
        loops.advance(Duration.ofSeconds(5));
        manager.session.cancel();
        loops.advance(Duration.ofSeconds(24));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void marksManagerDownOnceOtherManagersLoseContact() throws InterruptedException {
        open(TestCaller.daemon("n2", "x"));
        consensus.members = List.of(member("n1", true), new Member("n2", true, false, 0, true));
        silentHosts.add(MANAGER);
        changeLeader();
        loops.advance(Duration.ofMillis(1100));
        consensus.members = List.of(member("n1", true), member("n2", false));
        loops.advance(Duration.ofMillis(2100));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void doublesGracePeriodForManagerWithRaftContact() {
        consensus.members = List.of(member("n1", true), member("n2", true));
        RemoteWorker manager = open(TestCaller.daemon("n2", "x"));
        sendHeartbeatsFor(manager, Duration.ofSeconds(3));
        manager.session.cancel();
        loops.advance(Duration.ofSeconds(29));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n2").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void leaderPauseDoesNotCountTowardGracePeriod() {
        RemoteWorker worker = open(daemon());
        sendHeartbeatsFor(worker, Duration.ofSeconds(3));
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(5));
        loops.stall(Duration.ofSeconds(30));
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
        loops.advance(Duration.ofSeconds(2));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.DOWN);
    }

    @Test
    void registrationAttemptRestartsGracePeriod() {
        RemoteWorker worker = open(daemon());
        for (int i = 0; i < 20; i++) {
            worker.describe(named("host-" + i));
        }
        worker.session.cancel();
        loops.advance(Duration.ofSeconds(7));
        assertThat(open(daemon()).session.code()).isEqualTo(Status.Code.UNAVAILABLE);
        loops.advance(Duration.ofSeconds(14));
        assertThat(node("n3").getStatus().getState()).isEqualTo(State.READY);
    }
}
