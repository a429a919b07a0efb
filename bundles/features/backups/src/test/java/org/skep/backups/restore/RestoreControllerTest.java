package org.skep.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.backups.SampleServices.service;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.SwarmView;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.state.BackupJob;
import org.skep.backups.state.Restore;
import org.skep.backups.state.Retention;
import org.skep.protocol.Annotations;
import org.skep.protocol.GlobalService;
import org.skep.protocol.JoinTokens;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Task;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.volume.SnapshotSelection;

@Timeout(120)
class RestoreControllerTest {

    private SimulatedSwarm swarm = SimulatedSwarm.create();

    @BeforeEach
    void deploy() throws InterruptedException {
        swarm.join("host1");
        swarm.deploy(service("web", "app:1", "uploads"));
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private String obstacle() {
        return swarm.volumes.get("uploads").getPendingRestore().getObstacle();
    }

    private String chosenNode() {
        return swarm.volumes.get("uploads").getPendingRestore().getSelection().getNode();
    }

    private void pause(String nodeId) {
        swarm.changeNode(nodeId, node -> node.getSpecBuilder().setAvailability(NodeSpec.Availability.PAUSE));
    }

    @Test
    void replicasStartOnTheRestoredDataWhenEnoughNodesAreReady() throws InterruptedException {
        // As for a service that has started with several replicas.
        swarm.store.write(tx -> tx.update(tx.volumes().named("uploads").orElseThrow().toBuilder()
                .clearSingleNode()
                .build()));
        swarm.update("web", spec -> spec.getReplicatedBuilder().setReplicas(2));
        swarm = swarm.rebuild(2, false);
        swarm.join("host3");
        assertThat(obstacle()).isEqualTo("1 of 2 nodes are ready");
        assertThat(swarm.runningTasks("web")).isEmpty();

        swarm.join("host2");
        assertThat(swarm.runningData("web")).containsExactly("host1", "host1");

        pause(swarm.runningTasks("web").findFirst().orElseThrow().getNodeId());
        swarm.update("web", spec -> spec.getReplicatedBuilder().setReplicas(3));
        assertThat(swarm.runningData("web"))
                .as("a later replica may run on any node")
                .hasSize(3)
                .containsAnyOf("host2", "host3");
    }

    @Test
    void globalTaskWaitsForTheVolumeThatIsNamedAfterALostHost() throws InterruptedException {
        swarm.join("host2");
        swarm.deploy(
                service("agent", "app:1", "logs-{{.Node.Hostname}}").setGlobal(GlobalService.getDefaultInstance()));
        swarm = swarm.rebuild(2, false);
        String host3 = swarm.join("host3");
        swarm.join("host2");
        assertThat(swarm.runningData("web")).containsExactly("host1");
        assertThat(swarm.runningData("agent")).containsExactly("host2");
        assertThat(swarm.agents.downloads).as("uploads and logs-host2").hasValue(2);
        assertThat(swarm.tasks("agent").map(task -> task.getStatus().getErr()))
                .anyMatch(error -> error.contains("volume restore NEW --from logs-host1"));
        assertThat(swarm.lossReport().jobs()).singleElement().asString().contains("during a restore");

        swarm.volumes.create(VolumeSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("logs-host3"))
                .build());
        swarm.volumeBackups.restore(
                "logs-host3",
                SnapshotSelection.newBuilder()
                        .setSourceVolume("logs-host1")
                        .setTarget(SimulatedSwarm.TARGET)
                        .setNode(host3)
                        .build());
        swarm.settle();
        swarm.volumes.update(UpdateVolumeRequest.newBuilder()
                .setReference("logs-host1")
                .setStartEmpty(true)
                .build());
        swarm.settle();
        assertThat(swarm.runningData("agent")).containsExactlyInAnyOrder("host1", "host2");
        assertThat(swarm.lossReport().jobs()).singleElement().asString().doesNotContain("during a restore");
    }

    @Test
    void restoresTwoVolumesOfANodeAtATimeAcrossLeaders() throws InterruptedException {
        swarm.deploy(service("db", "app:1", "rows", "index"));
        swarm = swarm.rebuild(1, false);
        swarm.holdRestores = true;
        String node = swarm.join("host2");
        swarm.changeLeader();
        swarm.settle();
        assertThat(swarm.queuedRestores()).containsExactly(node, node);

        swarm.holdRestores = false;
        swarm.settle();
        assertThat(List.of("uploads", "rows", "index"))
                .map(volume -> swarm.agents.read(node, volume))
                .containsOnly("host1");
        assertThat(swarm.agents.downloads).hasValue(3);
    }

    @Test
    void retriesHourlyAfterThreeFailures() throws InterruptedException {
        swarm = swarm.rebuild(1, false);
        swarm.agents.failDownloads = true;
        swarm.join("host2");
        swarm.agents.failDownloads = false;
        swarm.advance(Duration.ofMinutes(58));
        assertThat(swarm.agents.downloads).hasValue(3);
        assertThat(obstacle()).contains("the download failed", "volume restore uploads --target offsite");
        assertThat(swarm.runningTasks("web")).isEmpty();

        swarm.advance(Duration.ofMinutes(2));
        assertThat(swarm.runningData("web")).containsExactly("host1");
    }

    @Test
    void choosesAnotherNodeOnlyWhenTheChosenNodeIsDown() throws InterruptedException {
        swarm = swarm.rebuild(1, false);
        swarm.agents.failDownloads = true;
        String first = swarm.join("host2");
        swarm.agents.failDownloads = false;
        swarm.changeNode(first, node -> node.getStatusBuilder().setState(NodeStatus.State.UNKNOWN));
        String second = swarm.join("host3");
        assertThat(chosenNode()).isEqualTo(first);

        swarm.changeNode(first, node -> node.getStatusBuilder().setState(NodeStatus.State.DOWN));
        swarm.settle();
        assertThat(swarm.runningTasks("web").map(Task::getNodeId)).containsExactly(second);
        assertThat(swarm.runningData("web")).containsExactly("host1");
    }

    @Test
    void keepsTheNewerDataOfAReturningHost() throws InterruptedException {
        swarm = swarm.rebuild(2, false);
        String returning = swarm.join("host1");
        swarm.agents.write(returning, "uploads", "newer");
        swarm.join("host2");

        assertThat(swarm.runningData("web")).containsExactly("host1");
        assertThat(swarm.agents.read(returning, "uploads")).isEqualTo("newer");
    }

    @Test
    void completionSkipsTheMissedBackups() throws InterruptedException {
        BackupJob job = new BackupJob(BackupJob.Kind.BACKUP, SimulatedSwarm.TARGET);
        swarm.plugin.update(tx -> tx.put(
                BackupJob.SETTINGS,
                job.key(),
                new BackupJob.Settings(job, "@daily", "UTC", Retention.KEEP_ALL, swarm.now())));
        swarm = swarm.rebuild(1, false);
        swarm.settle();
        assertThat(Restore.allowsSchedules(swarm.plugin.localView())).isFalse();

        swarm.join("host2");
        SwarmView view = swarm.plugin.localView();
        assertThat(Restore.allowsSchedules(view)).isTrue();
        assertThat(view.get(BackupJob.SETTINGS, job.key()).orElseThrow().nextDue())
                .isAfter(swarm.now());
    }

    @Test
    void rehearsalStaysARehearsal() throws InterruptedException {
        JoinTokens tokens = swarm.view().cluster().orElseThrow().getRootCa().getJoinTokens();
        swarm = swarm.rebuild(1, true);
        JoinTokens own = swarm.view().cluster().orElseThrow().getRootCa().getJoinTokens();
        assertThat(List.of(own.getManager(), own.getWorker())).doesNotContain(tokens.getManager(), tokens.getWorker());
        swarm.join("host2");

        assertThat(swarm.runningData("web")).containsExactly("host1");
        assertThat(swarm.plugin.localView().restoreMode()).isEqualTo(RestoreMode.REHEARSAL);
    }
}
