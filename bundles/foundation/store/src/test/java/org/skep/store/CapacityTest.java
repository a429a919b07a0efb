package org.skep.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.protocol.Cluster;
import org.skep.protocol.Node;
import org.skep.protocol.NodeRole;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.inventory.Inventory;
import org.skep.store.testing.TestStore;

class CapacityTest {

    private final TestStore store = new TestStore();

    private static Service.Builder service(String id, long replicas) {
        Service.Builder service = Service.newBuilder().setId(id);
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
        return service;
    }

    private static Node manager(String id, long heapBytes) {
        Node.Builder node = Node.newBuilder().setId(id);
        node.getSpecBuilder().setDesiredRole(NodeRole.NODE_ROLE_MANAGER);
        node.getDescriptionBuilder().setHostname(id).setHeapBytes(heapBytes);
        return node.build();
    }

    @Test
    void runningTotalsEqualThoseOfARestartedManager() {
        Capacity empty = store.view().capacity();
        store.write(tx -> {
            tx.create(manager("a", 64 << 20));
            tx.create(service("web", 10).build());
            tx.create(Task.newBuilder().setId("t").setServiceId("web").build());
        });
        store.write(tx -> {
            tx.update(service("web", 3)
                    .setMeta(tx.services().get("web").orElseThrow().getMeta())
                    .build());
            tx.update(tx.tasks().get("t").orElseThrow().toBuilder()
                    .setDesiredState(TaskState.SHUTDOWN)
                    .build());
        });

        assertThat(store.view().capacity())
                .isNotEqualTo(empty)
                .isEqualTo(Inventory.view(Inventory.of(store.view()).toList()).capacity());

        store.write(tx -> {
            tx.delete(Kind.NODE, "a");
            tx.delete(Kind.SERVICE, "web");
            tx.delete(Kind.TASK, "t");
        });
        assertThat(store.view().capacity()).isEqualTo(empty);
    }

    @Test
    void parallelUpdateOrRollbackReservesMemoryForEachReplacedTask() {
        long rolling = reservation(1, 1);

        assertThat(reservation(11, 1) - rolling).isEqualTo(10 * 2_000);
        assertThat(reservation(0, 1) - rolling).isEqualTo(99 * 2_000);
        assertThat(reservation(1, 500)).isEqualTo(reservation(0, 1));
    }

    private static long reservation(long updateParallelism, long rollbackParallelism) {
        Service.Builder service = service("web", 100);
        service.getSpecBuilder().getUpdateBuilder().setParallelism(updateParallelism);
        service.getSpecBuilder().getRollbackBuilder().setParallelism(rollbackParallelism);
        TestStore other = new TestStore();
        other.write(tx -> tx.create(service.build()));
        return other.view().capacity().reservedTasks();
    }

    @Test
    void smallestReportingManagerSetsTheLimit() {
        store.write(tx -> {
            tx.create(manager("older", 0));
            tx.create(manager("small", 64 << 20));
            tx.create(manager("large", 96 << 20));
        });

        assertThat(store.view().capacity().limit()).isEqualTo(12 << 20);
    }

    @Test
    void largeHeapIsLimitedBySnapshotSize() {
        assertThat(new Capacity.Manager("large", 16L << 30).capacity()).isEqualTo(3_584L << 20);
    }

    @Test
    void hugeHistoryLimitDoesNotOverflow() {
        Cluster.Builder cluster = Cluster.newBuilder().setId("c");
        cluster.getSpecBuilder().getOrchestrationBuilder().setTaskHistoryRetentionLimit(Long.MAX_VALUE);
        store.write(tx -> {
            tx.create(cluster.build());
            tx.create(service("web", 1_000_000).build());
        });

        assertThat(store.view().capacity().used())
                .isGreaterThan(store.view().capacity().limit());
    }
}
