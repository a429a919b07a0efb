package org.skep.rules.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;

class HostPortRangesTest {

    private static final String RANGE = "8000-8002:80/tcp";

    private static PortConfig port(int published, int target) {
        return PortConfig.newBuilder()
                .setPublishMode(PortConfig.PublishMode.HOST)
                .setPublishedPort(published)
                .setTargetPort(target)
                .build();
    }

    private static Task holder(int published, TaskState desired) {
        Task.Builder task = Task.newBuilder().setId("holder" + published).setDesiredState(desired);
        task.getEndpointBuilder().addPorts(port(published, 80));
        return task.build();
    }

    private static List<Integer> selected(String label, long slot, Task... others) {
        Task.Builder task = Task.newBuilder().setId("task").setSlot(slot);
        task.getServiceAnnotationsBuilder().putLabels(HostPortRanges.LABEL, label);
        List<PortConfig> ports = List.of(port(8000, 80), port(8001, 80), port(8002, 80), port(443, 443));
        return HostPortRanges.select(task.build(), ports, List.of(others)).stream()
                .map(PortConfig::getPublishedPort)
                .toList();
    }

    @Test
    void eachSlotGetsItsOwnPort() {
        assertThat(selected(RANGE, 1)).containsExactly(8000, 443);
        assertThat(selected(RANGE, 2)).containsExactly(8001, 443);
    }

    @Test
    void skipsPortsOfTasksThatKeepRunning() {
        assertThat(selected(RANGE, 1, holder(8000, TaskState.RUNNING), holder(8001, TaskState.SHUTDOWN)))
                .containsExactly(8001, 443);
    }

    @Test
    void keepsThePortOfTheSlotIfAllAreInUse() {
        Task[] holders = Stream.of(8000, 8001, 8002)
                .map(number -> holder(number, TaskState.RUNNING))
                .toArray(Task[]::new);

        assertThat(selected(RANGE, 5, holders)).containsExactly(8001, 443);
    }

    @Test
    void ignoresAnInvalidLabel() {
        assertThat(selected("many", 1)).containsExactly(8000, 8001, 8002, 443);
    }
}
