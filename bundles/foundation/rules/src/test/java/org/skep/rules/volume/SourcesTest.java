package org.skep.rules.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.protocol.Mount;
import org.skep.protocol.Node;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.store.testing.TestStore;

class SourcesTest {

    private final TestStore store = new TestStore();

    @Test
    void temporaryDriverHasNoData() {
        Node.Builder node = Node.newBuilder().setId("a");
        node.getDescriptionBuilder()
                .getEngineBuilder()
                .addPluginsBuilder()
                .setType("Volume")
                .setName("dir");
        Volume.Builder volume = Volume.newBuilder().setId("v");
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
        volume.getSpecBuilder().getDriverBuilder().setName("dir");
        store.write(tx -> {
            tx.create(node.build());
            tx.create(volume.build());
        });
        Mount mount =
                Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data").build();
        Task.Builder task = Task.newBuilder().setServiceId("db").setSlot(1).setNodeId("a");
        task.getSpecBuilder().getContainerBuilder().addMounts(mount);
        assertThat(new Sources(store.view()).classify(task.build(), mount)).isEqualTo(MountKind.SHARED);

        store.write(tx -> {
            Node.Builder changed = tx.nodes().get("a").orElseThrow().toBuilder();
            changed.getDescriptionBuilder().addTemporaryDataDrivers("dir");
            tx.update(changed.build());
        });

        assertThat(new Sources(store.view()).classify(task.build(), mount)).isEqualTo(MountKind.NO_DATA);
    }
}
