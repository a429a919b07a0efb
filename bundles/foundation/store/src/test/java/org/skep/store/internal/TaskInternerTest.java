package org.skep.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.View;
import org.skep.store.inventory.Inventory;

class TaskInternerTest {

    private static Task task(String id) {
        return Task.newBuilder()
                .setId(id)
                .setServiceAnnotations(Annotations.newBuilder().setName("web"))
                .setSpec(TaskSpec.newBuilder()
                        .setContainer(ContainerSpec.newBuilder().setImage("nginx")))
                .addNetworks(NetworkAttachment.newBuilder()
                        .setNetwork(Network.newBuilder().setId("front"))
                        .addAddresses("10.0.0." + id))
                .build();
    }

    @Test
    void deserializedTasksShareEqualParts() throws Exception {
        List<Task> tasks = List.of(
                task("1"),
                task("2"),
                Task.newBuilder()
                        .setId("3")
                        .addNetworks(NetworkAttachment.getDefaultInstance())
                        .build());
        List<ObjectChange> read = new ArrayList<>();
        for (Task task : tasks) {
            read.add(ObjectChange.parseFrom(
                    ObjectChange.newBuilder().setTask(task).build().toByteArray()));
        }
        View view = Inventory.view(read);

        assertThat(view.tasks().all()).containsExactlyElementsOf(tasks);
        Task one = view.tasks().get("1").orElseThrow();
        Task other = view.tasks().get("2").orElseThrow();
        assertThat(one.getSpec()).isSameAs(other.getSpec());
        assertThat(one.getServiceAnnotations()).isSameAs(other.getServiceAnnotations());
        assertThat(one.getNetworks(0).getNetwork())
                .isSameAs(other.getNetworks(0).getNetwork());
    }
}
