package org.skep.control.server.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.Stacks;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Mount;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.VolumeBackupPolicy;
import org.skep.store.Kind;

class DataTableOperationsTest {
    private static final VolumeBackupPolicy DAILY = VolumeBackupPolicy.newBuilder()
            .setTarget("disk")
            .setSchedule("@daily")
            .build();
    private final ManagerFixture manager = ManagerFixture.leading();
    private final DataTableOperations table = new DataTableOperations(manager.access);

    @BeforeEach
    void addServices() {
        manager.access.bindBroker((node, request, responses) -> {
            throw new AssertionError("a named volume needs no search");
        });
        manager.givenNode(ManagerFixture.NODE_ID, "alpha");
        addService("shop");
        addService("blog");
        Secret.Builder target = Secret.newBuilder().setId("target");
        target.getSpecBuilder().getAnnotationsBuilder().setName(BackupTargets.secretName("disk"));
        manager.store.write(tx -> tx.create(target.build()));
    }

    private void addService(String stack) {
        ServiceSpec.Builder spec = ManagerFixture.spec(stack + "_db").toBuilder();
        spec.getAnnotationsBuilder().putLabels(Stacks.LABEL, stack);
        spec.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.VOLUME)
                .setSource(stack + "_data")
                .setTarget("/data");
        Volume.Builder volume = Volume.newBuilder().setId(stack + "-volume");
        volume.getSpecBuilder().getAnnotationsBuilder().setName(stack + "_data");
        manager.store.write(tx -> {
            tx.create(volume.build());
            tx.create(
                    Service.newBuilder().setId(stack + "-service").setSpec(spec).build());
        });
    }

    private List<String> services(ListDataRowsRequest.Builder request) {
        return table.list(request.build()).stream().map(DataRow::getService).toList();
    }

    private DataRow.Backup backupAfter(Consumer<Volume.Builder> change) {
        Volume.Builder volume = manager.store.view().volumes().named("shop_data").orElseThrow().toBuilder();
        change.accept(volume);
        manager.store.write(tx -> tx.update(volume.build()));
        return table.list(ListDataRowsRequest.newBuilder().setStack("shop").build())
                .get(0)
                .getBackup();
    }

    @Test
    void selectsServicesAStackOrTheSwarm() {
        assertThat(services(ListDataRowsRequest.newBuilder())).containsExactly("blog_db", "shop_db");
        assertThat(services(ListDataRowsRequest.newBuilder().setStack("shop"))).containsExactly("shop_db");
        assertThat(services(ListDataRowsRequest.newBuilder().addServices("blog_db")))
                .containsExactly("blog_db");
        assertRefused(
                "NOT_FOUND",
                "wiki",
                () -> services(ListDataRowsRequest.newBuilder().setStack("wiki")));
    }

    @Test
    void reportsTheScheduleThatSavesTheVolume() {
        assertThat(backupAfter(volume -> {})).isEqualTo(DataRow.Backup.NO_SCHEDULE);
        table.bind(() -> List.of(DAILY));
        assertThat(backupAfter(volume -> {})).isEqualTo(DataRow.Backup.SWARM_SCHEDULE);
        assertThat(backupAfter(volume -> volume.getSpecBuilder()
                        .getBackupBuilder()
                        .setExclude(true)
                        .setTarget("disk")))
                .isEqualTo(DataRow.Backup.NO_SCHEDULE);
        assertThat(backupAfter(
                        volume -> volume.getSpecBuilder().getBackupBuilder().setSchedule("@daily")))
                .isEqualTo(DataRow.Backup.VOLUME_SCHEDULE);
    }

    @Test
    void scheduleOfARemovedTargetSavesNothing() {
        table.bind(() -> List.of(DAILY));
        manager.store.write(tx -> tx.delete(Kind.SECRET, "target"));

        assertThat(backupAfter(volume -> {})).isEqualTo(DataRow.Backup.NO_SCHEDULE);
    }

    @Test
    void separateCopiesHaveNoBackup() {
        table.bind(() -> List.of(DAILY));

        assertThat(backupAfter(volume -> List.of("a", "b")
                        .forEach(id -> volume.addLocationsBuilder().setNodeId(id))))
                .isEqualTo(DataRow.Backup.NO_SCHEDULE);
    }
}
