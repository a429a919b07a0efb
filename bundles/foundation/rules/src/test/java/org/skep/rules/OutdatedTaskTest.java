package org.skep.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Node;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.TaskStatus;
import org.skep.protocol.Version;

/** Tests which spec changes make tasks outdated. */
class OutdatedTaskTest {

    private final Map<String, Node> nodes = Map.of(
            "n1",
            Node.newBuilder()
                    .setId("n1")
                    .setDescription(NodeDescription.newBuilder().setHostname("n1"))
                    .build());
    private final Service service = Service.newBuilder()
            .setId("web")
            .setSpec(spec())
            .setSpecVersion(Version.newBuilder().setIndex(1))
            .build();

    private static ServiceSpec.Builder spec() {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName("web");
        spec.getReplicatedBuilder().setReplicas(1);
        spec.getTaskBuilder().getContainerBuilder().setImage("v1");
        spec.getTaskBuilder().getRestartBuilder().getDelayBuilder().setSeconds(1);
        return spec;
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                change("nothing", false, spec -> {}),
                change("labels", false, spec -> spec.getAnnotationsBuilder().putLabels("a", "b")),
                change("replicas", false, spec -> spec.getReplicatedBuilder().setReplicas(9)),
                change("update", false, spec -> spec.getUpdateBuilder().setParallelism(9)),
                change(
                        "image",
                        true,
                        spec -> spec.getTaskBuilder().getContainerBuilder().setImage("v2")),
                change("another name of the image", false, spec -> {
                    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
                    container.setImage(container.getImage() + ":latest");
                }),
                change(
                        "environment",
                        true,
                        spec -> spec.getTaskBuilder().getContainerBuilder().addEnv("A=b")),
                change("force", true, spec -> spec.getTaskBuilder().setForceUpdate(1)),
                change(
                        "limits",
                        true,
                        spec -> spec.getTaskBuilder()
                                .getResourcesBuilder()
                                .getLimitsBuilder()
                                .setNanoCpus(1)),
                change(
                        "restart",
                        true,
                        spec -> spec.getTaskBuilder().getRestartBuilder().setMaxAttempts(3)),
                change(
                        "ports",
                        true,
                        spec -> spec.getEndpointBuilder()
                                .addPorts(PortConfig.newBuilder().setTargetPort(80))),
                change(
                        "constraint that is met",
                        false,
                        spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==n1")),
                change(
                        "constraint that is not met",
                        true,
                        spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==n2")),
                change("constraint that is met, and image", true, spec -> {
                    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==n1");
                    spec.getTaskBuilder().getContainerBuilder().setImage("v2");
                }));
    }

    private static Arguments change(String name, boolean outdated, Consumer<ServiceSpec.Builder> change) {
        return Arguments.of(name, outdated, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    void onlyTaskRelevantChangesOutdateTasks(String name, boolean outdated, Consumer<ServiceSpec.Builder> change) {
        assertThat(isOutdated(task(TaskState.RUNNING), changed(change, 2))).isEqualTo(outdated);
    }

    @ParameterizedTest
    @CsvSource({"NEW, true", "ASSIGNED, true", "PREPARING, true", "READY, false", "STARTING, false", "RUNNING, false"})
    void pullOptionsMatterOnlyBeforePull(TaskState state, boolean outdated) {
        Service changed = changed(
                spec -> spec.getTaskBuilder()
                        .getContainerBuilder()
                        .getPullOptionsBuilder()
                        .setRegistryAuth("x"),
                2);

        assertThat(isOutdated(task(state), changed)).isEqualTo(outdated);
    }

    @Test
    void taskWithCurrentSpecVersionIsUpToDate() {
        Service changed =
                changed(spec -> spec.getTaskBuilder().getContainerBuilder().setImage("v2"), 1);

        assertThat(isOutdated(task(TaskState.RUNNING), changed)).isFalse();
    }

    @Test
    void removedNodeMeetsNoConstraint() {
        Service changed =
                changed(spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==n1"), 2);

        assertThat(isOutdated(
                        task(TaskState.RUNNING).toBuilder().setNodeId("gone").build(), changed))
                .isTrue();
    }

    private boolean isOutdated(Task task, Service changed) {
        return Outdated.test(task, changed, id -> Optional.ofNullable(nodes.get(id)));
    }

    private Service changed(Consumer<ServiceSpec.Builder> change, long version) {
        ServiceSpec.Builder spec = service.getSpec().toBuilder();
        change.accept(spec);
        return service.toBuilder()
                .setSpec(spec)
                .setSpecVersion(Version.newBuilder().setIndex(version))
                .build();
    }

    private Task task(TaskState state) {
        return Task.newBuilder()
                .setId("t")
                .setServiceId("web")
                .setSlot(1)
                .setNodeId("n1")
                .setSpec(service.getSpec().getTask())
                .setSpecVersion(service.getSpecVersion())
                .setStatus(TaskStatus.newBuilder().setState(state))
                .build();
    }
}
