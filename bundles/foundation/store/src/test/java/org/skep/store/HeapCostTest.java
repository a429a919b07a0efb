package org.skep.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.protocol.Config;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Meta;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.Version;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.store.ObjectChange;
import org.skep.store.inventory.Inventory;

/** Fails if an object needs more heap than its estimate, for example after a field or an index was added. */
@Tag("slow")
class HeapCostTest {

    /** Enough objects that other allocations in this JVM do not matter. */
    private static final long SAMPLE_BYTES = 20 << 20;

    private static final Timestamp TIME = Timestamp.newBuilder()
            .setSeconds(1_800_000_000)
            .setNanos(999_999_999)
            .build();
    private static final Meta META = Meta.newBuilder()
            .setVersion(Version.newBuilder().setIndex(1_000_000))
            .setCreatedAt(TIME)
            .setUpdatedAt(TIME)
            .build();

    static Stream<Arguments> samples() {
        return Stream.of(
                sample("small task", n -> task(n, spec(0), 0)),
                sample("task on three networks", n -> task(n, spec(0), 3)),
                sample("task with many short settings", n -> task(n, spec(100), 0)),
                sample("small service", n -> service(n, spec(0))),
                sample("service with many short settings", n -> service(n, spec(100))),
                sample(
                        "revision",
                        n -> ObjectChange.newBuilder()
                                .setRevision(Revision.newBuilder()
                                        .setId(id(n))
                                        .setMeta(META)
                                        .setSpec(spec(100)))),
                sample("empty config", n -> config(n, 0)),
                sample("large config", n -> config(n, 100_000)));
    }

    private static Arguments sample(String name, IntFunction<ObjectChange.Builder> object) {
        return Arguments.of(name, object);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("samples")
    void estimateCoversStoredObjectAndOneCopy(String name, IntFunction<ObjectChange.Builder> object)
            throws IOException {
        long cost = Inventory.view(List.of(object.apply(0).build())).capacity().used();
        int count = (int) (SAMPLE_BYTES / cost);
        long before = liveHeap();

        View view = Inventory.view(parsed(object, count));
        // Tasks are not copied on the heap.
        List<ObjectChange> copy = view.tasks().size() > 0 ? List.of() : parsed(object, count);
        long measured = liveHeap() - before;
        Reference.reachabilityFence(copy);
        assertThat(measured)
                .as(name)
                .isBetween(view.capacity().used() / 16, view.capacity().used());
    }

    /** Parses the objects as a follower does, so that they share nothing. */
    private static List<ObjectChange> parsed(IntFunction<ObjectChange.Builder> object, int count) throws IOException {
        List<ObjectChange> all = new ArrayList<>();
        for (int n = 0; n < count; n++) {
            all.add(ObjectChange.parseFrom(object.apply(n).build().toByteArray()));
        }
        return all;
    }

    /** The serial collector removes all garbage only in every fourth full collection. */
    private static long liveHeap() {
        long live = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            live = Math.min(
                    live,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return live;
    }

    private static String id(int number) {
        return "%025d".formatted(number);
    }

    private static ServiceSpec spec(int settings) {
        ServiceSpec.Builder spec = ServiceSpec.newBuilder();
        spec.getAnnotationsBuilder().setName("web");
        spec.getTaskBuilder().getRestartBuilder().getDelayBuilder().setSeconds(5);
        spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(1 << 30);
        spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==worker");
        ContainerSpec.Builder container =
                spec.getTaskBuilder().getContainerBuilder().setImage("nginx:1.27");
        for (int i = 0; i < settings; i++) {
            container
                    .addEnv("A=" + i)
                    .putLabels("l" + i, "v")
                    .addMountsBuilder()
                    .setSource("s")
                    .setTarget("/" + i);
        }
        return spec.build();
    }

    /** Returns a finished task, whose estimate has no allowance for the leader's loops. */
    private static ObjectChange.Builder task(int number, ServiceSpec spec, int networks) {
        Task.Builder task = Task.newBuilder()
                .setId(id(number))
                .setMeta(META)
                .setServiceId(id(0))
                .setSlot(number)
                .setNodeId(id(number % 100))
                .setSpec(spec.getTask())
                .setSpecVersion(META.getVersion())
                .setServiceAnnotations(spec.getAnnotations())
                .setDesiredState(TaskState.SHUTDOWN);
        task.getEndpointBuilder().getSpecBuilder();
        task.getStatusBuilder()
                .setState(TaskState.FAILED)
                .setMessage("started")
                .setErr("task: non-zero exit (1)")
                .setTimestamp(TIME)
                .setAppliedAt(TIME)
                .setRunningSince(TIME)
                .setAppliedBy(id(0))
                .getContainerBuilder()
                .setContainerId("c".repeat(64));
        for (int i = 0; i < networks; i++) {
            task.getSpecBuilder().addNetworksBuilder().setTarget(id(i));
            Network.Builder network = task.addNetworksBuilder()
                    .addAddresses("10.0.100.100/24")
                    .getNetworkBuilder()
                    .setId(id(i))
                    .setMeta(META);
            network.getSpecBuilder()
                    .getAnnotationsBuilder()
                    .setName("shop_default")
                    .putLabels("com.docker.stack.namespace", "shop");
            network.getSpecBuilder().getDriverConfigBuilder().setName("overlay");
            network.getDriverStateBuilder()
                    .setName("overlay")
                    .putOptions("com.docker.network.driver.overlay.vxlanid_list", "4097");
            network.getIpamBuilder()
                    .addConfigsBuilder()
                    .setSubnet("10.0.100.0/24")
                    .setGateway("10.0.100.1");
        }
        return ObjectChange.newBuilder().setTask(task);
    }

    private static ObjectChange.Builder service(int number, ServiceSpec spec) {
        return ObjectChange.newBuilder()
                .setService(Service.newBuilder()
                        .setId(id(number))
                        .setMeta(META)
                        .setSpec(spec)
                        .setPreviousSpec(spec));
    }

    private static ObjectChange.Builder config(int number, int bytes) {
        Config.Builder config = Config.newBuilder().setId(id(number)).setMeta(META);
        config.getSpecBuilder()
                .setData(ByteString.copyFrom(new byte[bytes]))
                .getAnnotationsBuilder()
                .setName("config" + number);
        return ObjectChange.newBuilder().setConfig(config);
    }
}
