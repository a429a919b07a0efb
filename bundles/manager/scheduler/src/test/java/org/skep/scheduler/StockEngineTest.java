package org.skep.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.protocol.HostNetworking;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;

/** Tests which tasks are assigned to a node that runs dockerd instead of skepd. */
class StockEngineTest extends SchedulerFixture {

    @BeforeEach
    void join() {
        node("dockerd", node -> node.setDescription(dockerd()));
    }

    private static NodeDescription.Builder dockerd() {
        NodeDescription.Builder description = plugin("Network", "overlay").toBuilder();
        description.getEngineBuilder().setEngineVersion("20.10.24");
        return description;
    }

    private static Task.Builder with(String feature, Task.Builder task) {
        switch (feature) {
            case "networks" ->
                task.addNetworksBuilder()
                        .getNetworkBuilder()
                        .getDriverStateBuilder()
                        .setName("overlay");
            case "ingress ports" -> task.getEndpointBuilder().addPortsBuilder().setPublishedPort(8080);
            case "ports at one host address" ->
                task.getEndpointBuilder()
                        .addPortsBuilder()
                        .setPublishMode(PortConfig.PublishMode.HOST)
                        .setHostIp("127.0.0.1");
            case "secrets or configs" ->
                task.getSpecBuilder().getContainerBuilder().addConfigsBuilder().setConfigId("c1");
            case "host access" -> {
                var container = task.getSpecBuilder().getContainerBuilder();
                container.setHost(container.getHost());
            }
            default -> throw new IllegalArgumentException(feature);
        }
        return task;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"networks", "ingress ports", "ports at one host address", "secrets or configs", "host access"})
    void taskThatRequiresSkepdStaysPending(String feature) {
        String replicated = task("web", task -> with(feature, task));
        String global = task("agent", task -> with(feature, task).setSlot(0).setNodeId("dockerd"));
        String reason =
                "no suitable node (dockerd instead of skepd on 1 node: tasks with " + feature + " require skepd)";
        assertThat(status(replicated).getErr()).isEqualTo(reason);
        assertThat(status(global).getErr()).isEqualTo(reason);

        NodeDescription.Builder skepd =
                dockerd().setNetworking(HostNetworking.getDefaultInstance()).setGivesFiles(true);
        node("skepd", node -> node.setDescription(skepd));

        assertThat(find(replicated).getNodeId()).isEqualTo("skepd");
        assertThat(status(global).getState()).isEqualTo(TaskState.PENDING);
    }

    @Test
    void taskWhoseSourceStoresAVolumeOfAnImageStaysPending() {
        Volume.Builder volume = Volume.newBuilder().setId("v").setSearched(true).addNestedVolumes("db");
        volume.getSpecBuilder().getAnnotationsBuilder().setName("data");
        store.write(tx -> tx.create(volume.build()));

        assertThat(status(task("db", mounting("data"))).getErr())
                .contains("tasks with an image's VOLUME below a mount require skepd");
    }

    @Test
    void assignsTaskWithHostModePort() {
        String id = task("web", hostPort(8080, PortConfig.Protocol.TCP));

        assertThat(status(id).getState()).isEqualTo(TaskState.ASSIGNED);
    }
}
