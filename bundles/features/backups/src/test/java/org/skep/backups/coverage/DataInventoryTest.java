package org.skep.backups.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.backups.SampleSwarm;
import org.skep.backups.coverage.DataInventory.Uncovered;
import org.skep.protocol.Annotations;
import org.skep.protocol.AnonymousVolume;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;

class DataInventoryTest {

    private final SampleSwarm swarm = new SampleSwarm();

    @Test
    void listsUncoveredDataOnceWithAllItsServices() {
        for (String name : List.of("web", "api")) {
            swarm.service(name)
                    .getContainerBuilder()
                    .setImage(name)
                    .addMountsBuilder()
                    .setType(Mount.Type.BIND)
                    .setSource("/srv/uploads");
        }
        swarm.add().getNodeBuilder().setId("node").getDescriptionBuilder().addLocalImages("web");
        swarm.volume("data", "host");
        swarm.volume("cache", "host").getBackupBuilder().setExclude(true);

        assertThat(new DataInventory(swarm.backup().objects()).uncovered())
                .containsExactly(
                        new Uncovered("volume cache", "the volume is excluded"),
                        new Uncovered("bind mount /srv/uploads", "used by services api, web"),
                        new Uncovered("node-local image web", "used by service web"));
    }

    @Test
    void listsOnlyMountsWithDataOrFilesOfTheUser() {
        ContainerSpec.Builder container = swarm.service("proxy").getContainerBuilder();
        container.addMountsBuilder().setType(Mount.Type.BIND).setSource("/var/run/docker.sock");
        container
                .addMountsBuilder()
                .setType(Mount.Type.BIND)
                .setSource("/etc/proxy")
                .setReadonly(true);
        for (String type : List.of("tmpfs", "nfs")) {
            container
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(type + "-{{.Task.Slot}}")
                    .getVolumeOptionsBuilder()
                    .getDriverConfigBuilder()
                    .putOptions("type", type);
        }

        assertThat(new DataInventory(swarm.backup().objects()).uncovered())
                .extracting(Uncovered::name)
                .containsExactly("bind mount /etc/proxy", "external volume nfs-{{.Task.Slot}}");
    }

    @Test
    void listsEachAnonymousVolumeOfARunningTaskOnce() {
        TaskSpec.Builder spec = swarm.service("db");
        spec.getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setTarget("/cache/");
        swarm.add()
                .getTaskBuilder()
                .setId("task")
                .setServiceAnnotations(Annotations.newBuilder().setName("db"))
                .setDesiredState(TaskState.RUNNING)
                .getStatusBuilder()
                .setState(TaskState.RUNNING)
                .addAnonymousVolumes(AnonymousVolume.newBuilder().setTarget("/cache"))
                .addAnonymousVolumes(AnonymousVolume.newBuilder().setTarget("/declared"));

        assertThat(new DataInventory(swarm.backup().objects()).uncovered())
                .containsExactly(
                        new Uncovered("anonymous volume /cache", "used by service db"),
                        new Uncovered("anonymous volume /declared", "used by service db"));
    }

    @Test
    void listsAMountedVolumeThatHasNoObject() {
        swarm.volume("data-1", "host");
        TaskSpec.Builder spec = swarm.service("db");
        spec.getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("DATA-{{.Task.Slot}}");
        swarm.add()
                .getTaskBuilder()
                .setId("task")
                .setSlot(1)
                .setServiceAnnotations(Annotations.newBuilder().setName("db"))
                .setSpec(spec)
                .getStatusBuilder()
                .setState(TaskState.RUNNING);

        assertThat(new DataInventory(swarm.backup().objects()).uncovered())
                .containsExactly(new Uncovered(
                        "unlisted volume DATA-1 (differs from volume data-1 only in case)", "used by service db"));
    }
}
