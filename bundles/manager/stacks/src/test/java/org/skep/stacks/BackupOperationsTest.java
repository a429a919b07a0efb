package org.skep.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;
import static org.skep.control.testing.Users.ANN;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.control.server.ValidatingVolumeDriver;
import org.skep.control.server.content.write.ContentOperations;
import org.skep.control.server.network.FakeOverlayDriver;
import org.skep.control.server.network.NetworkOperations;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.control.server.service.ServiceOperations;
import org.skep.control.server.volume.VolumeOperations;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.Driver;
import org.skep.protocol.Names;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretReference;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.control.RestoreObjectsRequest;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.store.Kind;
import org.skep.store.inventory.Inventory;

/** Tests the restore of a service with its network and its secret. */
class BackupOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final NetworkOperations networks = new NetworkOperations(manager.access, manager.drivers);
    private final ContentOperations<Secret, SecretSpec> secrets = ContentOperations.secrets(manager.access);
    private final ServiceOperations services =
            new ServiceOperations(manager.access, new PlacementStrategyRegistry(), manager.drivers);
    private final BackupOperations backups = new BackupOperations(
            manager.access,
            new StackOperations(
                    manager.access,
                    networks,
                    new VolumeOperations(manager.access, manager.drivers),
                    new PlacementStrategyRegistry(),
                    manager.drivers));

    private RestoreObjectsRequest.Builder backup;

    @BeforeEach
    void takeBackup() {
        FakeOverlayDriver.bind(manager);
        manager.store.write(tx -> tx.create(Cluster.newBuilder().setId("c").build()));
        networks.create(ManagerFixture.network("front").toBuilder()
                .setDriverConfig(Driver.newBuilder().setName("overlay"))
                .build());
        secret("old");
        services.create(web(), ANN);
        backup = RestoreObjectsRequest.newBuilder()
                .setClusterId("c")
                .addAllObjects(Inventory.of(manager.store.view()).toList())
                .setBy(ANN);
    }

    private void secret(String content) {
        secrets.create(SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName("password"))
                .setData(ByteString.copyFromUtf8(content))
                .build());
    }

    private static ServiceSpec web() {
        ServiceSpec.Builder spec = ManagerFixture.attached("web", "front").toBuilder();
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addSecrets(SecretReference.newBuilder().setSecretName("password"));
        return spec.build();
    }

    private List<String> restore(boolean dryRun) {
        return backups.restore(backup.setDryRun(dryRun).build()).stream()
                .filter(change -> change.getAction() != StackChange.Action.NONE)
                .map(change -> change.getAction() + " " + change.getNoun() + " " + change.getName())
                .toList();
    }

    private Service service() {
        return services.get("web");
    }

    @Test
    void restoreOfUnchangedStateChangesNothing() {
        long version = service().getMeta().getVersion().getIndex();

        assertThat(restore(false)).isEmpty();
        assertThat(service().getMeta().getVersion().getIndex()).isEqualTo(version);
    }

    @Test
    void recreatesRemovedObjectsAndKeepsNewOnes() {
        services.remove("web");
        networks.remove("front");
        secrets.remove("password");
        secret("new");
        services.create(ManagerFixture.spec("later"), ANN);

        assertThat(restore(true))
                .containsExactly("CREATE network front", "UPDATE secret password", "CREATE service web");
        assertThat(manager.store.view().networks().named("front"))
                .as("a dry run")
                .isEmpty();
        restore(false);

        assertThat(service().getSpec().getTask().getNetworks(0).getTarget())
                .isEqualTo(networks.get("front").getId());
        String used = service().getSpec().getTask().getContainer().getSecrets(0).getSecretId();
        assertThat(manager.store
                        .view()
                        .secrets()
                        .get(used)
                        .orElseThrow()
                        .getSpec()
                        .getData()
                        .toStringUtf8())
                .isEqualTo("old");
        assertThat(services.list()).extracting(Names::of).containsExactly("later", "web");
    }

    @Test
    void restoresServiceImage() {
        ServiceSpec.Builder changed = service().getSpec().toBuilder();
        changed.getTaskBuilder().getContainerBuilder().setImage("nginx:1.28@sha256:" + "a".repeat(64));
        services.update(service().getId(), service().getMeta().getVersion().getIndex(), changed.build(), ANN);

        assertThat(restore(false)).containsExactly("UPDATE service web");
        assertThat(service().getSpec().getTask().getContainer().getImage()).isEqualTo("nginx:1.27");
        assertThat(services.history("web")).hasSize(3);
    }

    @Test
    void volumeGetsTheLocationsOfTheBackupOnlyIfItHasNone() {
        ValidatingVolumeDriver.bind(manager);
        Volume.Builder saved = backup.addObjectsBuilder().getVolumeBuilder().setId("v");
        saved.getSpecBuilder().getAnnotationsBuilder().setName("data");
        saved.addLocationsBuilder().setNodeId("removed");
        saved.addLocationsBuilder().setNodeId("destination").setState(VolumeLocation.State.INCOMPLETE);

        restore(false);

        Volume restored = manager.store.view().volumes().named("data").orElseThrow();
        assertThat(restored.getLocationsList())
                .extracting(location -> location.getNodeId() + " " + location.getState())
                .containsExactly("removed CURRENT", "destination OUTDATED");
        assertThat(restored.getRestored()).as("the nodes are searched again").isTrue();

        saved.getLocationsBuilder(0).setNodeId("other");
        restore(false);

        assertThat(manager.store.view().volumes().named("data")).contains(restored);
    }

    @Test
    void rejectsBackupOfAnotherSwarm() {
        manager.store.write(tx -> {
            tx.delete(Kind.CLUSTER, "c");
            tx.create(Cluster.newBuilder().setId("d").build());
        });
        assertRefused("OTHER_SWARM", "the backup belongs to another swarm", () -> restore(false));
    }

    @Test
    void stackRestoreRemovesNewerServicesOfTheStackAndLeavesOthersAlone() {
        ValidatingVolumeDriver.bind(manager);
        services.create(inStack("shop_old"), ANN);
        backup.clearObjects()
                .addAllObjects(Inventory.of(manager.store.view()).toList())
                .setStack("shop");
        Volume.Builder volume = backup.addObjectsBuilder().getVolumeBuilder().setId("v");
        volume.getSpecBuilder().setAnnotations(inStack("shop_data").getAnnotations());
        volume.getPendingRestoreBuilder().getSelectionBuilder().setSnapshot("abc");
        services.remove("web");
        services.remove("shop_old");
        services.create(inStack("shop_new"), ANN);
        assertThat(restore(false))
                .containsExactly("REMOVE service shop_new", "CREATE volume shop_data", "CREATE service shop_old");
        assertThat(manager.store
                        .view()
                        .volumes()
                        .named("shop_data")
                        .orElseThrow()
                        .getPendingRestore())
                .isEqualTo(volume.getPendingRestore());
    }

    private static ServiceSpec inStack(String name) {
        return web().toBuilder()
                .setAnnotations(Annotations.newBuilder().setName(name).putLabels(Stacks.LABEL, "shop"))
                .build();
    }

    @Test
    void stackRestoreForgetsThePreStartStepsThatCompletedAfterTheBackup() {
        services.create(inStack("shop_web"), ANN);
        completeSteps("first");
        backup.clearObjects()
                .addAllObjects(Inventory.of(manager.store.view()).toList())
                .setStack("shop");
        completeSteps("second");
        restore(false);
        assertThat(services.get("shop_web").getPreStart().getCompletedList()).containsExactly("first");
    }

    private void completeSteps(String digest) {
        Service.Builder changed = services.get("shop_web").toBuilder();
        changed.getPreStartBuilder().addCompleted(digest);
        manager.store.write(tx -> tx.update(changed.build()));
    }

    @Test
    void stackRestoreEndsTheTasksOfChangedServicesAtOnce() {
        services.create(inStack("shop_web"), ANN);
        backup.clearObjects()
                .addAllObjects(Inventory.of(manager.store.view()).toList())
                .setStack("shop");
        Service.Builder changed = services.get("shop_web").toBuilder();
        changed.getSpecBuilder().getTaskBuilder().getContainerBuilder().addEnv("FAULTY=1");
        manager.store.write(tx -> {
            tx.update(changed.build());
            tx.create(Task.newBuilder()
                    .setId("t")
                    .setServiceId(changed.getId())
                    .setDesiredState(TaskState.RUNNING)
                    .build());
        });
        restore(false);
        assertThat(manager.store.view().tasks().get("t").orElseThrow().getDesiredState())
                .isEqualTo(TaskState.REMOVE);
    }
}
