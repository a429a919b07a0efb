package org.skep.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.ContainerLabels;
import org.skep.backups.SampleSwarm;
import org.skep.control.Stacks;
import org.skep.control.server.volume.BackupTargets;
import org.skep.protocol.Names;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.store.View;

class RestoredStateTest {

    private final SampleSwarm swarm = new SampleSwarm();

    private View restore(boolean rehearsal) {
        return new RestoredState(swarm.backup())
                .forNewHosts(
                        StoredBackupTarget.newBuilder().setPassword("new").build(),
                        "first",
                        1,
                        rehearsal,
                        Instant.EPOCH)
                .objects();
    }

    private static List<String> waiting(View view) {
        return view.volumes().all().stream()
                .filter(VolumeLocations::stopsTasks)
                .map(Names::of)
                .sorted()
                .toList();
    }

    @Test
    void onlyAVolumeThatMayStartEmptyDoesNotWait() {
        swarm.savedVolume("saved", "a", 1);
        swarm.volume("failed", "a");
        swarm.volume("excluded", "a").getBackupBuilder().setExclude(true);
        swarm.volume("cache", "a").setRelocate(RelocatePolicy.EMPTY);
        assertThat(waiting(restore(false))).containsExactly("excluded", "failed", "saved");
        assertThat(PendingVolume.all(restore(false)))
                .extracting(PendingVolume::snapshot)
                .containsExactly("snapshot-saved");
    }

    @Test
    void rehearsalDoesNotMountExternalStorage() {
        swarm.volume("shared", "a").getDriverBuilder().setName("nfs");
        assertThat(waiting(restore(false))).isEmpty();
        assertThat(waiting(restore(true))).containsExactly("shared");

        swarm.service("db", "nfs-{{.Task.Slot}}")
                .getContainerBuilder()
                .getMountsBuilder(0)
                .getVolumeOptionsBuilder()
                .getDriverConfigBuilder()
                .setName("nfs");
        assertThat(restore(true)
                        .services()
                        .named("db")
                        .orElseThrow()
                        .getSpec()
                        .getTask()
                        .getPlacement()
                        .getConstraintsList())
                .containsExactly("node.labels.rehearsal-external-storage==allow");
    }

    private void addNode(String name) {
        swarm.add().getNodeBuilder().setId("id-" + name).getDescriptionBuilder().setHostname(name);
    }

    private TaskSpec.Builder pinnedService(String name, String node) {
        TaskSpec.Builder task = swarm.service(name);
        task.getPlacementBuilder().addConstraints("node.id == id-" + node);
        return task;
    }

    private List<String> constraints(String service) {
        return restore(false)
                .services()
                .named(service)
                .orElseThrow()
                .getSpec()
                .getTask()
                .getPlacement()
                .getConstraintsList();
    }

    @Test
    void constraintsOnNodeIdsUseHostNames() {
        addNode("a");
        addNode("b");
        TaskSpec.Builder pinned = pinnedService("pinned", "a");
        pinned.getPlacementBuilder().addConstraints("node.id!=id-b");
        swarm.add()
                .getRevisionBuilder()
                .setId("stack/app.1")
                .getStackBuilder()
                .addServicesBuilder()
                .setTask(pinned);
        pinnedService("blog", "a").getContainerBuilder().putLabels(ContainerLabels.PROJECT, "blog");
        assertThat(constraints("pinned")).containsExactly("node.hostname==a", "node.id!=id-b");
        assertThat(restore(false)
                        .revisions()
                        .get("stack/app.1")
                        .orElseThrow()
                        .getStack()
                        .getServices(0)
                        .getTask()
                        .getPlacement()
                        .getConstraintsList())
                .isEqualTo(constraints("pinned"));
        assertThat(constraints("blog")).containsExactly("node.hostname==first");

        pinnedService("wiki", "b").getContainerBuilder().putLabels(ContainerLabels.PROJECT, "wiki");
        assertThat(constraints("blog")).containsExactly("node.hostname==a");
        assertThat(constraints("wiki")).containsExactly("node.hostname==b");
    }

    @Test
    void dropsOneOffServices() {
        ServiceSpec.Builder spec = swarm.add().getServiceBuilder().setId("run").getSpecBuilder();
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getAnnotationsBuilder().setName("run").putLabels(Stacks.ONE_OFF_LABEL, "True");
        swarm.add()
                .getTaskBuilder()
                .setId("task")
                .setServiceId("run")
                .getStatusBuilder()
                .setState(TaskState.COMPLETE);
        assertThat(restore(false).services().all()).isEmpty();
        assertThat(restore(false).tasks().all()).isEmpty();
    }

    @Test
    void revokesTheOldNodesAndUsesTheNewCredentials() {
        swarm.add().getNodeBuilder().setId("old");
        swarm.add()
                .getSecretBuilder()
                .setId("target")
                .setInternal(true)
                .getSpecBuilder()
                .getAnnotationsBuilder()
                .setName(BackupTargets.secretName("offsite"));
        View restored = restore(false);
        assertThat(restored.nodes().all()).isEmpty();
        assertThat(restored.cluster().orElseThrow().getBlacklistedCertificatesMap())
                .containsKey("old");
        assertThat(new BackupTargets(restored).get("offsite").getPassword()).isEqualTo("new");
    }

    @Test
    void stackRestoreReplacesOnlyTheSavedVolumesOfTheStack() {
        swarm.savedVolume("shop_data", "a", 1).getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        swarm.volume("shop_excluded", "a").getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        swarm.savedVolume("other", "a", 1);
        RestoredState state = new RestoredState(swarm.backup());
        assertThat(waiting(state.forStack("shop", "offsite", swarm.backup().objects())
                        .objects()))
                .containsExactly("shop_data");
        assertThat(waiting(state.forStack(
                                "shop", "offsite", new SampleSwarm().backup().objects())
                        .objects()))
                .as("a removed volume does not start empty")
                .containsExactly("shop_data", "shop_excluded");
    }
}
